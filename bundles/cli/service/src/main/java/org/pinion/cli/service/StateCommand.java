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

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.NewStoreFlag;
import org.pinion.cli.launcher.Prompt;
import org.pinion.cli.launcher.Providers;
import org.pinion.cli.launcher.StoppedPeer;
import org.pinion.common.Cursors;
import org.pinion.common.InputFiles;
import org.pinion.common.RecoverySecrets;
import org.pinion.consensus.common.RecordPolicies;
import org.pinion.consensus.common.RecordRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.spi.config.internal.ConfigFiles.Setting;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.OfflineState;
import org.pinion.spi.state.internal.PinFile;
import org.pinion.spi.state.internal.PinText;
import org.pinion.toolkit.internal.SecretRecovery;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.ParentCommand;

/** Commands on the pin set of a peer that does not run. */
@Command(
        name = "state",
        header = "Manages the peer's consensus state (pinset)",
        subcommands = {
            CrdtCommand.class,
            StateCommand.Export.class,
            StateCommand.Import.class,
            StateCommand.Cleanup.class,
            VerifyCommand.class
        })
final class StateCommand {
    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    ServiceCommand program;

    /** Opens the store for work that needs to know what the files say. */
    void open(ConsensusFlag consensus, String doing, StoppedPeer.StoreWork work) throws IOException {
        StoppedPeer.open(program.surroundings, ServiceCommand.NAME, program.folder(), consensus.flags(), doing, work);
    }

    /** Work that replaces the pin set; it runs {@code saveOld} before its first change. */
    @FunctionalInterface
    private interface Replacement {
        void run(OfflineState state, OpenDatastore store, Privacy privacy, Runnable saveOld) throws IOException;
    }

    private void replacePins(
            Map<String, String> consensus, NewStoreFlag newStore, OfflineBackup backup, String doing, Replacement work)
            throws IOException {
        Map<String, String> flags = new HashMap<>(consensus);
        flags.putAll(newStore.flags(program.surroundings));
        StoppedPeer.open(program.surroundings, ServiceCommand.NAME, program.folder(), flags, doing, (files, store) -> {
            OfflineState state = Providers.one(OfflineState.class);
            List<Setting> settings =
                    Providers.configFiles().settings(program.folder(), program.surroundings.environment(), consensus);
            OfflineRaft raft = files.components().containsKey("consensus.raft")
                    ? new OfflineRaft(program.folder(), settings)
                    : null;
            work.run(state, store, files.privacy(), () -> {
                backup.save(program.folder(), settings, state, store, files.privacy())
                        .ifPresent(saved -> say("the old pins and records are saved in " + saved));
                if (raft != null) {
                    raft.savePins(store).ifPresent(saved -> say("the old pin set is kept in " + saved));
                }
            });
            if (raft != null) {
                raft.deleteLog(JoinState.IMPORTED.exists(store));
            }
        });
    }

    private boolean confirmed(boolean force, String question) {
        return force || new Prompt(program.surroundings.in(), program.surroundings.out()).yes(question);
    }

    private void say(String text) {
        program.surroundings.err().println(text);
    }

    /** Writes the pin set as lines of JSON. */
    @Command(
            name = "export",
            header = "Writes the pinset to a file or to standard output",
            description = "One pin per line, as JSON, sorted by CID. Cluster records go into FILE.records.")
    static final class Export implements Callable<Integer> {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private StateCommand parent;

        @Mixin
        private ConsensusFlag consensus = new ConsensusFlag();

        @Option(
                names = {"--output", "-o", "--file", "-f"},
                description = "file to write")
        private @Nullable String file;

        @Option(names = "--records", description = "file for the cluster records, in place of FILE.records")
        private @Nullable String records;

        @Override
        public Integer call() throws IOException {
            parent.open(consensus, "exporting state", (files, store) -> {
                OfflineState state = Providers.one(OfflineState.class);
                AtomicLong exported = new AtomicLong();
                OutputFile.write(
                        file,
                        parent.program.surroundings.out(),
                        out -> exported.set(state.exportTo(store, out, files.privacy())));
                exportRecords(store);
                long stored = Cursors.count(store.scan(Space.PINS, new byte[0], null));
                if (exported.get() < stored) {
                    throw new CommandFailed("exporting state: " + (stored - exported.get()) + " of " + stored
                            + " pins cannot be decoded and are missing from the output, which has all others;"
                            + " export on another peer for a complete pin set");
                }
                parent.say("state successfully exported");
            });
            return 0;
        }

        /** An existing file is replaced even if there are no records, so that an import never finds outdated ones. */
        private void exportRecords(Datastore store) {
            RecordsFile target = RecordsFile.of(records, file);
            boolean any = !RecordRows.isEmpty(store);
            if (target != null && (any || records != null || target.exists())) {
                parent.say("exported " + target.write(store) + " cluster records to " + target);
                if (RecordRows.tables(store).contains(RecoverySecrets.TABLE)) {
                    parent.say(RecoverySecrets.REMINDER);
                }
            } else if (any) {
                parent.say("the cluster records were not exported; name a file for them with --records");
            }
        }
    }

    /** Replaces the pin set. */
    @Command(
            name = "import",
            header = "Replaces the pinset with the pins in a file or on standard input",
            description = {
                "Reads the output of export. Without --skip-invalid, an invalid line changes nothing.",
                "The cluster records are replaced by those in FILE.records if it exists, and kept otherwise.",
                "The old pins and records are first saved as backups/replaced-N.jsonl.gz."
            })
    static final class Import implements Callable<Integer> {
        private static final List<String> TABLES_OF_LABELS = List.of("buckets", "names", "pin-names");
        private static final String UNCHECKED_KEYS =
                "Note: a stopped peer cannot tell which keys and names still have their content. When the cluster runs,"
                        + " \"ipfs-cluster-ctl state import --with-records --dry-run FILE\" lists those that lack it or have not returned";

        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private StateCommand parent;

        @Mixin
        private ConsensusFlag consensus = new ConsensusFlag();

        @Option(
                names = {"--force", "-f"},
                description = "do not ask for confirmation")
        private boolean force;

        @Option(
                names = "--copies",
                description = "number of copies; unless 0, it sets both --min-copies and --max-copies")
        private int copies;

        @Option(
                names = {"--min-copies", "--replication-min", "--rmin"},
                description = "override the minimum of copies of every pin")
        private int min;

        @Option(
                names = {"--max-copies", "--replication-max", "--rmax"},
                description = "override the maximum of copies of every pin")
        private int max;

        @Option(
                names = {"--allocations", "--allocs"},
                description = "allocate every pin to these peer IDs, separated by commas")
        private String allocations = "";

        @Option(names = "--skip-invalid", description = "skip and report lines that are not valid pins")
        private boolean partial;

        @Option(names = "--records", description = "file with the cluster records, in place of FILE.records")
        private @Nullable String records;

        @Option(
                names = "--recovery-secret-file",
                description =
                        "file with the recovery secret of the cluster records, in place of CLUSTER_RECOVERY_SECRET")
        private String secretFile = "";

        @Mixin
        private NewStoreFlag newStore = new NewStoreFlag();

        @Mixin
        private OfflineBackup backup = new OfflineBackup();

        @Parameters(paramLabel = "[FILE]", arity = "0..*")
        private List<String> files = List.of();

        @Override
        public Integer call() throws IOException {
            List<PeerId> peers = peers();
            if (!parent.confirmed(force, "The pinset (state) of this peer will be replaced. Continue?")) {
                return 0;
            }
            RecordsFile found = RecordsFile.of(records, files.isEmpty() ? null : files.get(0));
            try (RecordsFile source = found != null && (records != null || found.exists()) ? found : null) {
                replace(peers, source);
            }
            return 0;
        }

        private void replace(List<PeerId> peers, @Nullable RecordsFile source) throws IOException {
            SecretRecovery.Plan recovery = check(source);
            parent.replacePins(
                    consensus.importFlags(), newStore, backup, "importing state", (state, store, privacy, saveOld) -> {
                        // The import deletes the log. Unless the file says otherwise, the records are no newer than its
                        // end.
                        Optional<String> logEnd = RecordRows.logPosition(store);
                        // Records that stay may be newer than the pins.
                        PinChanges changes = new PinChanges(
                                copies == 0 ? min : copies,
                                copies == 0 ? max : copies,
                                peers,
                                source == null && !new RecordPolicies(store).isClean());
                        try (InputStream in = partial || !changes.isNone() ? pins(open(), changes) : open()) {
                            state.importFrom(store, in, ofPins -> {
                                privacy.checkImport(ofPins, "set cluster.private to true in service.json");
                                saveOld.run();
                                recovery.store().run();
                            });
                        }
                        logEnd.ifPresent(position -> RecordRows.setImportPosition(store, position));
                        if (source != null) {
                            ImportedRecords result = source.replace(store);
                            parent.say("imported " + (result.added() + result.changed() + result.unchanged())
                                    + " cluster records from " + source);
                            result.tableLines().forEach(parent::say);
                        }
                        if (RecordRows.tables(store).stream().anyMatch(TABLES_OF_LABELS::contains)) {
                            parent.say(UNCHECKED_KEYS);
                        }
                        parent.say("state successfully imported.  Make sure all peers have consistent states");
                    });
            if (!recovery.warning().isEmpty()) {
                parent.say("Warning: " + recovery.warning());
            }
        }

        private SecretRecovery.Plan check(@Nullable RecordsFile source) throws IOException {
            Map<String, String> environment = parent.program.surroundings.environment();
            if (source != null) {
                source.check();
                return source.recover(parent.program.folder(), secretFile, environment);
            }
            String missing =
                    "a recovery secret was given, but no cluster records; put FILE.records beside the pins, or name it with --records";
            if (!secretFile.isEmpty()) {
                throw new CommandFailed("importing state: " + missing);
            }
            return new SecretRecovery.Plan(environment.containsKey(RecoverySecrets.VARIABLE) ? missing : "", () -> {});
        }

        private List<PeerId> peers() {
            try {
                return allocations.isEmpty()
                        ? List.of()
                        : Stream.of(allocations.split(","))
                                .map(String::strip)
                                .map(PeerId::parse)
                                .toList();
            } catch (IllegalArgumentException e) {
                throw new CommandFailed("parsing --allocations " + allocations + ": " + e.getMessage(), e);
            }
        }

        private InputStream pins(InputStream in, PinChanges changes) throws IOException {
            PinText text = Providers.one(PinText.class);
            PinFile file;
            try (in) {
                file = text.read(in, partial);
            }
            file.reasons().forEach(reason -> parent.say("left out: " + reason));
            if (file.leftOut() > file.reasons().size()) {
                parent.say("left out: " + (file.leftOut() - file.reasons().size()) + " more lines");
            }
            return new PinLinesInput(text, file, changes);
        }

        private InputStream open() throws IOException {
            if (files.isEmpty()) {
                parent.program.surroundings.out().println("reading from stdin, Ctrl-D to finish");
                return parent.program.surroundings.in();
            }
            Path file = Path.of(files.get(0));
            try {
                return new BufferedInputStream(InputFiles.open(file), 1 << 16);
            } catch (NoSuchFileException e) {
                throw new CommandFailed("reading import file: open " + file + ": no such file or directory", e);
            }
        }
    }

    /** Removes the pin set. */
    @Command(
            name = "cleanup",
            header = "Removes the pinset, the cluster records and all consensus data",
            description = {
                "Keeps the configuration, the identity, the peerstore and the pins of the IPFS node.",
                "Also keeps the records that withdraw access: revocations, denylist rules and distrusted peers.",
                "The old pins and records are first saved as backups/replaced-N.jsonl.gz."
            })
    static final class Cleanup implements Callable<Integer> {
        @ParentCommand
        @SuppressWarnings("NullAway.Init")
        private StateCommand parent;

        @Mixin
        private ConsensusFlag consensus = new ConsensusFlag();

        @Option(
                names = {"--force", "-f"},
                description = "do not ask for confirmation")
        private boolean force;

        @Mixin
        private NewStoreFlag newStore = new NewStoreFlag();

        @Mixin
        private OfflineBackup backup = new OfflineBackup();

        @Option(names = "--all-records", description = "also remove the records that withdraw access")
        private boolean allRecords;

        @Override
        public Integer call() throws IOException {
            String question = "The peer state will be removed.  Existing pins may be lost. Continue?";
            if (!parent.confirmed(force, question)) {
                return 0;
            }
            parent.replacePins(
                    consensus.flags(), newStore, backup, "cleaning state", (state, store, privacy, saveOld) -> {
                        saveOld.run();
                        state.cleanPins(store);
                        cleanRecords(store);
                        parent.say("data correctly cleaned up");
                    });
            return 0;
        }

        private void cleanRecords(Datastore store) {
            if (allRecords) {
                RecordRows.clear(store);
                return;
            }
            try {
                RecordRows.retain(store, new RecordPolicies(store)::isWithdrawal);
            } catch (CorruptDataException e) {
                throw new CommandFailed(
                        "cleaning the cluster records: " + e.getMessage()
                                + "; --all-records removes them unread, including revocations",
                        e);
            }
            List<String> kept = RecordRows.tables(store);
            if (!kept.isEmpty()) {
                parent.say("kept the records that withdraw access (" + String.join(", ", kept)
                        + "); before this peer joins a different cluster, remove them with --all-records");
            }
        }
    }
}
