/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.api.server.transport;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.Connection;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Connector;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.HttpConnectionFactory;
import org.eclipse.jetty.util.thread.Scheduler;

/** Closes a connection if the headers of its first request do not arrive in time. Thread-safe. */
public final class FirstRequestDeadline implements Connection.Listener {
    private final long timeoutMillis;
    /** One timer for each connection without a request, cancelled by the first request or by closing. */
    private final Map<EndPoint, Scheduler.Task> waiting = new ConcurrentHashMap<>();

    /** A timeout of zero means no limit. */
    public FirstRequestDeadline(Duration timeout) {
        this.timeoutMillis = timeout.toMillis();
    }

    /** Returns a factory whose connections are subject to the deadline. */
    public HttpConnectionFactory factory(HttpConfiguration settings) {
        return new HttpConnectionFactory(settings) {
            @Override
            public Connection newConnection(Connector connector, EndPoint endPoint) {
                Connection connection = super.newConnection(connector, endPoint);
                if (timeoutMillis > 0) {
                    connection.addEventListener(FirstRequestDeadline.this);
                    Scheduler timers = connector.getScheduler();
                    // scheduled under the map's lock, or the timer could fire before it is registered
                    waiting.computeIfAbsent(
                            endPoint, end -> timers.schedule(() -> expire(end), timeoutMillis, TimeUnit.MILLISECONDS));
                }
                return connection;
            }
        };
    }

    /** Cancels the deadline because the headers of a request have arrived. */
    public void arrived(EndPoint endPoint) {
        Scheduler.Task timer = waiting.remove(endPoint);
        if (timer != null) {
            timer.cancel();
        }
    }

    @Override
    public void onClosed(Connection connection) {
        arrived(connection.getEndPoint());
    }

    private void expire(EndPoint endPoint) {
        if (waiting.remove(endPoint) != null) {
            endPoint.close();
        }
    }
}
