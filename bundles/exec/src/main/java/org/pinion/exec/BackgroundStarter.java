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
import java.util.List;
import java.util.function.Supplier;
import org.osgi.service.component.ComponentContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.start.BackgroundStarts;

/** Gives each background start a lane of its own. Any thread. */
@Component(service = BackgroundStarts.class)
public final class BackgroundStarter implements BackgroundStarts {
    /** Well below the 5 s for which the component runtime lets other threads wait for an activation. */
    private static final Duration QUICK_START = Duration.ofSeconds(2);

    private final Executors executors;

    /** Starts no thread. */
    @Activate
    public BackgroundStarter(@Reference Executors executors) {
        this.executors = executors;
    }

    @Override
    public Handle start(
            ComponentContext component, List<Class<?>> contracts, Supplier<? extends AutoCloseable> factory) {
        BackgroundStart start = new BackgroundStart(
                new BackgroundStart.Target(component.getBundleContext(), contracts, component.getProperties()),
                factory,
                executors);
        start.begin(QUICK_START);
        return start;
    }
}
