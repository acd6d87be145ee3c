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
package org.pinion.cli.service;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.Callable;
import org.pinion.cli.launcher.FolderLock;
import org.pinion.cli.launcher.Providers;
import org.pinion.spi.config.internal.NodeSwitch;
import picocli.CommandLine.Command;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Changes a stopped peer from Kubo to the embedded node. */
@Command(
        name = "switch-to-embedded",
        header = "Replaces Kubo by the embedded IPFS node, with Kubo's peer ID and network settings",
        description = {
            "Reads the file config in Kubo's repository, usually ~/.ipfs, and changes service.json; a backup is",
            "kept. The peer must be stopped. No blocks are copied: afterwards, run Kubo with --offline and",
            "another API port, start the peer, and run ipfs-cluster-ctl import kubo."
        })
final class SwitchToEmbeddedCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private ConfigCommand parent;

    @Parameters(paramLabel = "<kubo-repository>", description = "the folder of Kubo's repository")
    private String repository = "";

    @Override
    public Integer call() throws IOException {
        ServiceCommand program = parent.program;
        FolderLock lock = FolderLock.take(program.folder(), ServiceCommand.NAME);
        try {
            Providers.one(NodeSwitch.class)
                    .toEmbedded(program.folder(), Path.of(repository), program.surroundings.environment())
                    .forEach(program.surroundings.err()::println);
        } finally {
            lock.close();
        }
        return 0;
    }
}
