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
package org.pinion.exec;

import java.time.Duration;
import java.util.Dictionary;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.ComponentConstants;
import org.pinion.common.Backoff;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.start.BackgroundStarts;
import org.pinion.spi.start.internal.PendingStart;
import org.pinion.spi.start.internal.Restartable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates one service on a lane and keeps it registered until it is closed. Thread-safe. */
final class BackgroundStart implements BackgroundStarts.Handle {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.exec");
    private static final Duration RETRY_DELAY = Duration.ofSeconds(10);
    private static final Backoff RESTARTS = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));

    /** Where and how the service is registered. */
    record Target(BundleContext context, List<Class<?>> contracts, Dictionary<String, Object> properties) {}

    private final Target target;
    private final String component;
    private final Supplier<? extends AutoCloseable> factory;
    private final Executors executors;
    private final Lane lane;
    /** Withdraws what is registered now: the service, or the {@link PendingStart} in its place. */
    private final AtomicReference<@Nullable Runnable> withdrawal = new AtomicReference<>();

    private volatile boolean closed;
    /** Belongs to the lane. */
    private long restarts;

    BackgroundStart(Target target, Supplier<? extends AutoCloseable> factory, Executors executors) {
        this.target = target;
        this.factory = factory;
        this.executors = executors;
        component = String.valueOf(target.properties().get(ComponentConstants.COMPONENT_NAME));
        lane = executors.lane(component.replace("org.pinion.", "") + ".start", 1);
    }

    /** Begins the first attempt, and waits for its end no longer than {@code limit}. */
    void begin(Duration limit) {
        publishPending(Optional.empty());
        CountDownLatch attempted = new CountDownLatch(1);
        lane.execute(() -> {
            attempt();
            attempted.countDown();
        });
        try {
            if (!attempted.await(limit.toMillis(), TimeUnit.MILLISECONDS)) {
                LOG.info("{} continues to start in the background", component);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void attempt() {
        try {
            publish(factory.get());
        } catch (RuntimeException | LinkageError e) {
            if (!closed) {
                publishPending(Optional.of(e));
                lane.schedule(RETRY_DELAY, this::attempt);
            }
        }
    }

    private void publish(AutoCloseable service) {
        if (closed) {
            release(service);
            return;
        }
        String[] contracts = target.contracts().stream().map(Class::getName).toArray(String[]::new);
        ServiceRegistration<?> registration;
        try {
            registration = target.context().registerService(contracts, service, target.properties());
        } catch (RuntimeException e) {
            release(service);
            throw e;
        }
        replace(() -> {
            unregister(registration);
            release(service);
        });
        if (service instanceof Restartable restartable) {
            long startedNanos = executors.nanoTime();
            var unused = restartable
                    .restartRequested()
                    .thenAccept(reason -> lane.executeAlways(() -> restart(reason, startedNanos)));
        }
    }

    /** The failed service stays registered during the backoff, because it may still be of some use. */
    private void restart(String reason, long startedNanos) {
        restarts = executors.nanoTime() - startedNanos > RESTARTS.max().toNanos() ? 1 : restarts + 1;
        Duration delay = RESTARTS.after(restarts);
        LOG.warn("{} is started again in {} s: {}", component, delay.toSeconds(), reason);
        lane.schedule(delay, () -> {
            publishPending(Optional.empty());
            attempt();
        });
    }

    private void publishPending(Optional<Throwable> failure) {
        ServiceRegistration<?> registration = new PendingStart(component, failure).register(target.context());
        replace(() -> unregister(registration));
    }

    /** Holds no lock, because the framework calls other components when a service is unregistered. */
    private void replace(@Nullable Runnable next) {
        Runnable previous = withdrawal.getAndSet(next);
        if (previous != null) {
            previous.run();
        }
        if (closed && next != null) {
            replace(null);
        }
    }

    private void unregister(ServiceRegistration<?> registration) {
        try {
            registration.unregister();
        } catch (IllegalStateException e) {
            LOG.debug("the framework has already unregistered the service of {}", component, e);
        }
    }

    private void release(AutoCloseable service) {
        try {
            service.close();
        } catch (Exception e) {
            LOG.error("{} did not close cleanly", component, e);
        }
    }

    @Override
    public void close() {
        closed = true;
        lane.close();
        replace(null);
    }
}
