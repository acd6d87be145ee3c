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
import java.util.List;
import java.util.Optional;
import org.pinion.config.schema.ActiveSection;

/** Observes the components that sections configure. Any thread. */
interface ComponentWatch {
    /** The configuration PIDs of all installed components, sorted. */
    List<String> pids();

    /**
     * Waits until the component of a section is active, and keeps it active until the lease is closed.
     *
     * @throws org.pinion.spi.ClusterException {@code UNAVAILABLE} with the reason if it is not active within {@code limit}
     */
    Lease awaitActive(ActiveSection section, Duration limit);

    /** Waits until the component of a removed section is deactivated; false if it is not within {@code limit}. */
    boolean awaitStopped(ActiveSection section, Duration limit);

    /** Starts to record how the components of these sections react to a change that is about to be published. */
    Reactions record(List<ActiveSection> sections);

    /** How components reacted to one change. */
    interface Reactions extends AutoCloseable {
        /** Waits until the components have processed all that was published; false if they have not within {@code limit}. */
        boolean awaitDelivery(Duration limit);

        /** One line for each component that threw an exception when it was modified or activated. */
        List<String> refusals();

        /** Why an API's listeners could not be opened; empty if they were, or nothing is known within {@code limit}. */
        Optional<String> listenerFailure(String api, Duration limit);

        @Override
        void close();
    }

    /** Keeps a component active. */
    interface Lease extends AutoCloseable {
        @Override
        void close();
    }
}
