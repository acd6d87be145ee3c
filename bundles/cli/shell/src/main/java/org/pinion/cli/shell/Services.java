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
package org.pinion.cli.shell;

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.events.EventLog;

/** The services of the peer, looked up when a command needs them and given back when it ends. For one thread. */
interface Services extends AutoCloseable {
    /** How errors name a service that is missing. */
    Map<Class<?>, String> PROVIDERS = Map.of(
            Components.class,
            "list of components",
            LiveConfig.class,
            "live configuration",
            EventLog.class,
            "event log");

    /** The service of that type; null while nobody offers one. */
    <T> @Nullable T find(Class<T> type);

    /** The service of that type. */
    default <T> T get(Class<T> type) {
        T service = find(type);
        if (service == null) {
            String name = PROVIDERS.getOrDefault(type, type.getSimpleName());
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the " + name
                            + " is not available; cluster:components or bundle:list shows the reason; try again when it is active");
        }
        return service;
    }

    @Override
    void close();
}
