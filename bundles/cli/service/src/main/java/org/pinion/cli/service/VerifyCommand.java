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
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.OfflineCheck;
import org.pinion.spi.datastore.internal.OfflineCheck.Finding;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.OfflineBlockCheck;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Looks through what a stopped peer stores. */
@Command(
        name = "verify",
        header = "Checks the datastore, the DAG and the indexes, and rebuilds derived data",
        description = {
            "Reads every row, compares pins, indexes, elements and nodes, and prints a line for each. Indexes,"
                    + " elements and",
            "heads are rebuilt. Nodes that are missing or damaged are fetched from other peers after the next"
                    + " start.",
            "Exits with 1 if damage remains."
        })
final class VerifyCommand implements Callable<Integer> {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private StateCommand parent;

    @Mixin
    private ConsensusFlag consensus = new ConsensusFlag();

    @Option(names = "--dry-run", description = "check without repairing")
    private boolean dryRun;

    @Option(
            names = "--blocks",
            description =
                    "also hash the blocks of the embedded IPFS node and check that its pins are complete; damage is"
                            + " repaired from other holders after the next start")
    private boolean blocks;

    private int left;

    @Override
    public Integer call() throws IOException {
        PrintStream out = parent.program.surroundings.out();
        parent.open(consensus, "verifying state", (files, store) -> {
            checkDatastore(out, store);
            for (OfflineCheck check : ServiceLoader.load(OfflineCheck.class)) {
                tell(out, check.subject(), findings(check, store));
            }
            if (!dryRun) {
                store.sync();
            }
        });
        return left == 0 ? 0 : 1;
    }

    private void tell(PrintStream out, String subject, List<Finding> findings) {
        if (findings.isEmpty()) {
            out.println(subject + ": fine");
        }
        for (Finding finding : findings) {
            out.println(subject + ": " + finding.text() + (finding.repaired() ? ": repaired" : ""));
            left += finding.repaired() ? 0 : 1;
        }
    }

    private List<Finding> findings(OfflineCheck check, Datastore store) {
        try {
            return check.check(store, !dryRun);
        } catch (CorruptDataException corrupt) {
            return List.of(new Finding("cannot be checked: " + corrupt.getMessage(), false));
        }
    }

    private void checkDatastore(PrintStream out, Datastore store) {
        int before = left;
        Consumer<String> report = text -> tell(out, "datastore", List.of(new Finding(text, false)));
        Optional<OfflineBlockCheck> node =
                blocks ? ServiceLoader.load(OfflineBlockCheck.class).findFirst() : Optional.empty();
        node.ifPresent(check -> check.check(store, !dryRun, report));
        for (Space space : Space.values()) {
            // blocks are most of the data, so they are read once at most
            if (space != Space.BLOCKS || (blocks && node.isEmpty())) {
                readRows(store, space, report);
            }
        }
        if (left == before) {
            tell(out, "datastore", List.of());
        }
    }

    /** The engine compares checksums when it reads. */
    private static void readRows(Datastore store, Space space, Consumer<String> report) {
        long corrupt = 0;
        String first = "";
        try (Cursor<Row> rows = store.scan(space, new byte[0], null)) {
            boolean more = true;
            while (more) {
                try {
                    more = rows.next() != null;
                } catch (CorruptDataException e) {
                    first = corrupt++ == 0 ? String.valueOf(e.getMessage()) : first;
                }
            }
        }
        if (corrupt > 0) {
            report.accept(corrupt + " rows or ranges of rows in " + space + " are corrupt; the first: " + first);
        }
    }
}
