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

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.LocalConnector;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.Callback;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.api.server.HandDrivenTimers;

class FirstRequestDeadlineTest {
    private final FirstRequestDeadline deadline = new FirstRequestDeadline(Duration.ofHours(1));
    private final HandDrivenTimers timers = new HandDrivenTimers();
    private final Server server = new Server();
    private final LocalConnector connector =
            new LocalConnector(server, null, timers, null, 0, deadline.factory(new HttpConfiguration()));

    @BeforeEach
    void start() throws Exception {
        connector.setIdleTimeout(0);
        server.addConnector(connector);
        server.setHandler(new Handler.Abstract() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                EndPoint endPoint =
                        request.getConnectionMetaData().getConnection().getEndPoint();
                deadline.arrived(endPoint);
                response.write(true, BufferUtil.EMPTY_BUFFER, callback);
                return true;
            }
        });
        server.start();
    }

    @AfterEach
    void stop() throws Exception {
        server.stop();
    }

    @Test
    void aConnectionWithoutARequestIsClosed() throws Exception {
        try (LocalConnector.LocalEndPoint client = connector.connect()) {
            assertThat(timers.scheduled.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            timers.tasks.remove().run();
            client.waitUntilClosedOrIdleFor(30, TimeUnit.SECONDS);
            assertThat(client.isOpen()).isFalse();
        }
    }

    @Test
    void theFirstRequestEndsTheTimer() throws Exception {
        try (LocalConnector.LocalEndPoint client = connector.connect()) {
            client.addInput("GET / HTTP/1.1\r\nHost: x\r\n\r\n");
            assertThat(client.getResponse(false, 30, TimeUnit.SECONDS)).startsWith("HTTP/1.1 200");
            assertThat(timers.tasks).isEmpty();
        }
    }

    @Test
    void closingAConnectionCancelsItsTimer() throws Exception {
        try (LocalConnector.LocalEndPoint client = connector.connect()) {
            client.addInput(BufferUtil.toBuffer("GET / HT", StandardCharsets.UTF_8));
            assertThat(timers.scheduled.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            client.addInputEOF();
            assertThat(timers.cancelled.tryAcquire(30, TimeUnit.SECONDS)).isTrue();
            assertThat(timers.tasks).isEmpty();
        }
    }
}
