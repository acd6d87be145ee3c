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
import java.io.PrintStream;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.NewStoreFlag;
import org.pinion.cli.launcher.StoppedPeer;
import org.pinion.consensus.common.RecordRows;
import org.pinion.spi.datastore.internal.Salvageable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.ParentCommand;

/** Makes the damaged datastore of a stopped peer usable again. */
@Command(
        name = "salvage",
        header = "Makes a damaged datastore usable again with the data that is still readable",
        description = {
            "For a peer that refuses to start with its datastore, or reports datastore-corrupt. Deletes nothing: if the",
            "store has to be rewritten, which needs free space for a copy without packs/, the old files stay in a",
            "subfolder. Rebuilds a lost or incomplete index of the blocks from the disks, and resumes if it is run again.",
            "Then runs \"state verify --blocks\", so that the peer fetches lost blocks after its next start."
        })
final class SalvageCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private ServiceCommand program;

    @Mixin
    private NewStoreFlag newStore = new NewStoreFlag();

    @Override
    public Integer call() throws IOException {
        PrintStream out = program.surroundings.out();
        AtomicBoolean hasChanged = new AtomicBoolean();
        StoppedPeer.withFactory(
                program.surroundings,
                ServiceCommand.NAME,
                program.folder(),
                newStore.flags(program.surroundings),
                "salvaging",
                (files, factory, section) -> {
                    if (!(factory instanceof Salvageable store)) {
                        throw new CommandFailed("salvaging: the datastore " + factory.name() + " does not support it");
                    }
                    List<String> report =
                            store.salvage(section.folder(), section.settings(), program.surroundings.err()::println);
                    (report.isEmpty() ? List.of("the datastore needs no salvage") : report).forEach(out::println);
                    hasChanged.set(!report.isEmpty());
                });
        if (hasChanged.get()) {
            // A record that was lost here must be fetched again, and must not pass for a deleted one.
            StoppedPeer.open(
                    program.surroundings,
                    ServiceCommand.NAME,
                    program.folder(),
                    newStore.flags(program.surroundings),
                    "salvaging",
                    (files, store) -> RecordRows.logPosition(store)
                            .ifPresent(position -> RecordRows.setImportPosition(store, position)));
        }
        return Main.run(program.surroundings, "--config", program.folder().toString(), "state", "verify", "--blocks");
    }
}
