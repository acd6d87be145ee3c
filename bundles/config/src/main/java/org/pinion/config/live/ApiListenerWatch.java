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
package org.pinion.config.live;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceListener;
import org.pinion.spi.http.HttpListening;

/** Notes what the server publishes of APIs that it opened, or tried to open. Any thread. */
final class ApiListenerWatch implements ComponentWatch.Listeners, ServiceListener {
    private final BundleContext context;
    private final Map<String, CompletableFuture<HttpListening>> told = new ConcurrentHashMap<>();

    ApiListenerWatch(BundleContext context) {
        this.context = context;
        try {
            context.addServiceListener(this, "(objectClass=" + HttpListening.class.getName() + ")");
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void serviceChanged(ServiceEvent event) {
        if (event.getType() == ServiceEvent.REGISTERED
                && context.getService(event.getServiceReference()) instanceof HttpListening now) {
            context.ungetService(event.getServiceReference());
            of(now.api()).complete(now);
        }
    }

    private CompletableFuture<HttpListening> of(String api) {
        return told.computeIfAbsent(api, name -> new CompletableFuture<>());
    }

    @Override
    public Optional<String> failure(String api, Duration limit) {
        try {
            return of(api).get(limit.toMillis(), TimeUnit.MILLISECONDS).failure();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException | TimeoutException notKnown) {
            return Optional.empty();
        }
    }

    @Override
    public void close() {
        context.removeServiceListener(this);
    }
}
