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

import java.io.BufferedWriter;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.PrintStream;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.Providers;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.consensus.internal.OfflineDag;
import org.pinion.spi.datastore.Datastore;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParentCommand;

/** Commands on the DAG of a crdt peer that does not run. */
@Command(
        name = "crdt",
        header = "Inspects and marks the DAG of a CRDT peer",
        subcommands = {
            CrdtCommand.Info.class,
            CrdtCommand.Dot.class,
            CrdtCommand.MarkDirty.class,
            CrdtCommand.MarkClean.class
        })
final class CrdtCommand {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private StateCommand parent;

    /** Something to do with the DAG. */
    private abstract static class OnDag implements Callable<Integer> {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private CrdtCommand parent;

        @Mixin
        private ConsensusFlag consensus = new ConsensusFlag();

        abstract void run(OfflineDag dag, Datastore store) throws IOException;

        @Override
        public final Integer call() throws IOException {
            parent.parent.open(consensus, "reading the DAG", (files, store) -> {
                if (!files.components().containsKey("consensus.crdt")) {
                    throw new CommandFailed(
                            ": crdt subcommands can only be run on peers initialized with crdt consensus");
                }
                run(Providers.one(OfflineDag.class), store);
            });
            return 0;
        }

        final PrintStream out() {
            return parent.parent.program.surroundings.out();
        }

        final void mark(OfflineDag dag, Datastore store, boolean dirty) {
            dag.mark(store, dirty);
            out().print("Datastore marked '" + (dirty ? "dirty" : "clean") + "'\n");
        }
    }

    /** Prints the heads. */
    @Command(
            name = "info",
            header = "Prints the heads and the height of the DAG",
            description = "A dirty DAG may have missing nodes, which the running peer fetches.")
    static final class Info extends OnDag {
        @Override
        void run(OfflineDag dag, Datastore store) {
            OfflineDag.Summary summary = dag.summary(store);
            // the reference ends without a line break
            out().print("Number of heads: " + summary.heads().size() + ". Current max-height: "
                    + Long.toUnsignedString(summary.maxHeight()) + ". Dirty: " + summary.dirty() + "\nHeads: ["
                    + summary.heads().stream().map(Cid::toString).collect(Collectors.joining(" ")) + "]");
        }
    }

    /** Draws the DAG. */
    @Command(name = "dot", header = "Writes the DAG in the DOT language, to a file or to standard output")
    static final class Dot extends OnDag {
        @Option(
                names = {"--output", "-o", "--file", "-f"},
                description = "file to write")
        private String file = "";

        @Override
        void run(OfflineDag dag, Datastore store) throws IOException {
            OutputFile.write(file, out(), bytes -> {
                Writer text = new BufferedWriter(new OutputStreamWriter(bytes, StandardCharsets.UTF_8));
                dag.draw(store, text);
                text.flush();
            });
        }
    }

    /** Lets the next start look for missing nodes. */
    @Command(name = "mark-dirty", header = "Marks the DAG as dirty, so that the next start fetches missing nodes")
    static final class MarkDirty extends OnDag {
        @Override
        void run(OfflineDag dag, Datastore store) {
            mark(dag, store, true);
        }
    }

    /** Takes the mark back. */
    @Command(name = "mark-clean", header = "Marks the DAG as clean, which stops the search for missing nodes")
    static final class MarkClean extends OnDag {
        @Override
        void run(OfflineDag dag, Datastore store) {
            mark(dag, store, false);
        }
    }
}
