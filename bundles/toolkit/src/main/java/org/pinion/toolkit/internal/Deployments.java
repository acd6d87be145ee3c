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
package org.pinion.toolkit.internal;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The bundles, KAR files and feature files in this peer's folder {@code deploy/}. What is deployed through this service is such a file too, so
 * it runs again after a restart. Thread-safe; the changes block.
 */
public interface Deployments {
    /** The state of each file, sorted by name. It never waits for the code of a plugin. */
    List<Deployment> list();

    /**
     * Copies a file durably into the folder, in place of the one with that name, and waits until its content is active or has failed. A file
     * that fails stays in the folder.
     *
     * @param file a name that ends in {@code .jar} or {@code .kar}
     * @return the state of the new content; {@link State#STARTING} if the timeout has passed
     * @throws org.pinion.spi.ClusterException {@code STORAGE} if it cannot be copied, in which case nothing has changed
     */
    Deployment deploy(String file, Path source, Duration timeout);

    /** Deletes a file if it exists, and waits until its bundles are uninstalled, but no longer than the timeout. */
    void undeploy(String file, Duration timeout);

    /** How far the present content of a file has come. */
    enum State {
        /** It is not installed yet, or an activation is running. */
        STARTING,
        /** Its bundles are started, and none of their components has failed. A component may still be off, or wait for a service. */
        ACTIVE,
        /** It cannot be installed or resolved, a component has thrown or hangs, or it was left out of this start. */
        FAILED
    }

    /**
     * One file.
     *
     * @param reason why it is not active, in one line; otherwise empty
     * @param bundleIds the framework's numbers of the bundles that it has brought
     */
    record Deployment(String file, State state, String reason, List<Long> bundleIds) {}
}
