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

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.apache.felix.service.command.CommandSession;
import org.osgi.framework.BundleContext;
import org.pinion.common.Waits;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.FeatureChanges;

/** Installs Karaf's deployers before the first line of the shell that needs them. Any thread. */
final class DeployerCommands {
    private static final List<String> TRIGGERS = List.of("kar:", "wrap:", "repo-add");
    private static final List<String> KAR_COMMANDS = List.of("kar:create", "kar:install", "kar:list", "kar:uninstall");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
    private static final int MAX_POLLS = 400;

    private DeployerCommands() {}

    static void prepare(BundleContext context, CommandSession session, String line) {
        if (TRIGGERS.stream().noneMatch(line::contains)) {
            return;
        }
        try (Parts parts = new Parts(context)) {
            parts.of(FeatureChanges.class).get().installDeployers();
            // Karaf registers the commands on a thread of its own, and announces that to nobody.
            for (int i = 0; i < MAX_POLLS && KAR_COMMANDS.stream().anyMatch(name -> session.get(name) == null); i++) {
                Waits.pause(POLL_INTERVAL, new CompletableFuture<>());
            }
        } catch (Exception e) {
            session.getConsole()
                    .println("error installing the support for KAR files and wrap: URLs: " + e.getMessage());
        }
    }
}
