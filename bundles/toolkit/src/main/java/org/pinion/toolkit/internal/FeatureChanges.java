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

import java.util.concurrent.Callable;

/** Lets the shell and commands change Karaf's features in turn with the {@link Deployments}, and saves those of third parties. Thread-safe; blocks. */
public interface FeatureChanges {
    /** Installs Karaf's KAR service and the handler of {@code wrap:} URLs, unless they run already. */
    void installDeployers() throws Exception;

    /**
     * Runs a command, and saves the third-party features and repositories that it has added or removed. Stopped bundles stay stopped.
     *
     * @throws Exception what the command throws, or why the change cannot be saved
     */
    void run(Callable<?> command) throws Exception;

    /**
     * Installs a feature or a group of the distribution, and saves it in {@code cluster.features}, as {@code feature:install} does.
     *
     * @throws org.pinion.spi.ClusterException {@code FORBIDDEN} if that setting excludes it or a feature that it needs
     */
    void installShipped(String name);

    /** Forgets a saved feature or repository that cannot be installed, and returns whether the name or URL was one. */
    boolean forgetUnresolved(String name) throws Exception;
}
