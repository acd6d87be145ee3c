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
package org.pinion.consensus.raft.statemachine;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.server.storage.RaftStorageMetadata;
import org.apache.ratis.server.storage.RaftStorageMetadataFile;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.raft.log.EntryChanges;
import org.pinion.consensus.raft.log.LogDirectorySync;
import org.pinion.consensus.raft.log.PinCommand;
import org.pinion.consensus.raft.log.RequestId;
import org.pinion.consensus.raft.snapshot.LazySnapshot;
import org.pinion.consensus.raft.snapshot.SnapshotFile;
import org.pinion.consensus.raft.storage.PinRemovals;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Raft state machine, which applies committed entries to the pin set and the records. The log is durable first, so the pin set
 * needs no fsync: after a crash it is at an earlier entry, and the rest is replayed. Taking a snapshot is therefore
 * only an fsync, and a file with all pins is written only when a peer needs one.
 *
 * <p>The engine applies entries on one thread; {@link #pause} and the getters are called from others.
 */
public final class PinStateMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final long LOOKAHEAD_MILLIS = 20;
    private static final int LOOKAHEADS_PER_RETRY = 50;

    private final PinStorage storage;
    private final RecordStorage records;
    private final WithdrawalLookahead lookahead;
    private final int founders;
    private final Observer observer;
    private final ApplyProgress progress = new ApplyProgress();
    private final EntryApplier applier;
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CatchUpGate gate;
    private @Nullable Path folder;
    private volatile @Nullable Path incoming;
    private volatile @Nullable LogDirectorySync logDirectory;
    private volatile @Nullable TermIndex snapshot;
    private @Nullable LazySnapshot onDemand;
    /** An entry could not be written before shutdown. It and all later entries are replayed at the next start. */
    private boolean givenUp;

    private volatile boolean blocked;

    /** Receives the state machine's events. Implementations must not block. */
    public interface Observer extends SnapshotFile.Listener {
        /** An entry with pins has been applied. The applied index advances after this call. */
        void entryApplied(RequestId id, long index, List<PinCommand> changes);

        /** The leader's snapshot has replaced entries that were never reported. The applied index advances after this call. */
        void snapshotInstalled();

        /** The leader or its term has changed. */
        void leaderChanged();

        /** A configuration with these members is committed. */
        void configurationCommitted(List<PeerId> members);

        /** A committed entry cannot be written. Called repeatedly until the write succeeds. */
        void applyBlocked();

        /** The engine has stopped on its own. */
        void stopped(String reason);
    }

    /**
     * Creates a state machine that the engine initializes.
     *
     * @param founders the number of initial members. Pins that exist without a log become the initial state, or are replaced if it is 0.
     */
    public PinStateMachine(PinStorage storage, RecordStorage records, int founders, Observer observer) {
        this.records = records;
        this.storage = storage;
        this.founders = founders;
        lookahead = new WithdrawalLookahead(records, progress);
        applier = new EntryApplier(storage, records, observer);
        this.observer = observer;
        gate = new CatchUpGate(storage);
    }

    /** See {@link CatchUpGate#release}. Thread-safe. */
    public boolean releaseUnpins() {
        return gate.release(observer);
    }

    /** Completes when the entry has been applied to this peer's pin set. Thread-safe. */
    public CompletableFuture<Void> applied(long index) {
        return progress.applied(index);
    }

    /** Completes when the entry has been applied, perhaps as a withdrawal ahead of its turn. Thread-safe. */
    public CompletableFuture<Void> shown(long index) {
        return progress.shown(index);
    }

    /** Completes when the entry has been applied, or is known to wait behind one that cannot be written. Thread-safe. */
    public CompletableFuture<Void> examined(long index) {
        return progress.examined(index);
    }

    /** Whether the datastore refuses the next entry, as it does on a full disk. Thread-safe. */
    public boolean isBlocked() {
        return blocked;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raft) throws IOException {
        super.initialize(server, group, raft);
        folder = raft.getStorageDir().getStateMachineDir().toPath();
        incoming = raft.getStorageDir().getTmpDir().toPath();
        logDirectory = new LogDirectorySync(raft.getStorageDir().getCurrentDir().toPath());
        Path root = raft.getStorageDir().getRoot().toPath();
        DurableFiles.sync(root);
        DurableFiles.syncParent(root);
        getLifeCycle().startAndTransition(this::load, IOException.class);
        // A log that has taken over from the CRDT begins in a term in which nobody was elected.
        RaftStorageMetadataFile metadata = raft.getMetadataFile();
        long term = getLastAppliedTermIndex().getTerm();
        if (metadata.getMetadata().getTerm() < term) {
            metadata.persist(RaftStorageMetadata.valueOf(term, null));
        }
    }

    /** The engine waits for this before it counts entries as durable. */
    @Override
    public CompletableFuture<Void> flush(long index) {
        try {
            Objects.requireNonNull(logDirectory, "not initialized").syncIfChanged();
            return CompletableFuture.completedFuture(null);
        } catch (IOException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Fsyncs a snapshot received from the leader. Ratis does not, and is about to delete the log that it replaces. */
    @Override
    public void pause() {
        try {
            DurableFiles.syncTree(Objects.requireNonNull(incoming, "not initialized"));
        } catch (IOException e) {
            throw new UncheckedIOException("the leader's snapshot cannot be fsynced", e);
        }
        if (getLifeCycleState() == LifeCycle.State.RUNNING) {
            getLifeCycle().transition(LifeCycle.State.PAUSING);
            getLifeCycle().transition(LifeCycle.State.PAUSED);
        }
    }

    /** Installs a snapshot that was received from the leader. */
    @Override
    public void reinitialize() throws IOException {
        try {
            getLifeCycle().startAndTransition(this::load, IOException.class);
        } catch (ClusterException e) {
            giveUpIfStopping(e);
            // Ratis stops only once it has reached the snapshot. The file stays, and is installed at the next start.
            snapshot = LazySnapshot.filesIn(folder).stream()
                    .map(LazySnapshot::termIndex)
                    .filter(Objects::nonNull)
                    .max(TermIndex::compareTo)
                    .orElseThrow(() -> e);
        }
    }

    /** A cleaned founder among several must not claim the initial state, or it would never get the one that another has imported. */
    private boolean hasInitialState() {
        return storage.pins().size() > 0 || !(founders == 1 ? records.isEmpty() : records.isClean());
    }

    private void load() throws IOException {
        TermIndex last = storage.applied();
        if (last == null && founders > 0 && hasInitialState()) {
            last = TermIndex.valueOf(0, 0);
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            PinStorage.applied(batch, last);
            storage.store().write(batch, Durability.SYNC);
        }
        for (Path file : LazySnapshot.filesIn(folder)) {
            TermIndex sent = LazySnapshot.termIndex(file);
            if (sent != null && (last == null || sent.getIndex() > last.getIndex())) {
                install(file, sent, last == null || last.getTerm() == 0);
                LOG.info(
                        "installed the leader's snapshot as of entry {}: {} pins",
                        sent,
                        storage.pins().size());
                observer.snapshotInstalled();
                last = sent;
            }
            Files.deleteIfExists(file);
        }
        snapshot = last;
        setLastAppliedTermIndex(last == null ? TermIndex.INITIAL_VALUE : last);
        progress.advance(getLastAppliedTermIndex().getIndex());
    }

    /**
     * {@code foreign} means that the current pins are not from this cluster's log, so removing them must not unpin
     * content.
     */
    private void install(Path file, TermIndex sent, boolean foreign) throws IOException {
        SnapshotFile.check(file, storage.codec(), record -> {});
        PinRemovals removals = gate.enter();
        try {
            SnapshotFile.apply(records, file, sent, foreign ? PinRemovals.keepingContent(storage) : removals, observer);
        } finally {
            gate.leave();
        }
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        TermIndex last = TermIndex.valueOf(entry);
        applyEntry(last, () -> applyCommand(entry.getStateMachineLogEntry(), last));
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    private void applyCommand(StateMachineLogEntryProto entry, TermIndex last) {
        EntryChanges changes = EntryChanges.decode(entry.getLogData().asReadOnlyByteBuffer());
        writeRetrying(removals -> applier.apply(lookahead.inTurn(changes, last.getIndex()), last, removals));
        if (changes.records().isEmpty()) {
            observer.entryApplied(requestId(entry), last.getIndex(), changes.pins());
        }
    }

    private static RequestId requestId(StateMachineLogEntryProto entry) {
        ByteBuffer client = entry.getClientId().asReadOnlyByteBuffer();
        return new RequestId(new UUID(client.getLong(), client.getLong()), entry.getCallId());
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        applyEntry(TermIndex.valueOf(term, index), () -> {});
    }

    private void applyEntry(TermIndex last, Runnable command) {
        if (givenUp) {
            return;
        }
        try {
            if (last.getIndex() == 0) {
                // A peer that replays the log from its first entry must start with an empty state.
                writeRetrying(removals -> applier.clear());
            }
            command.run();
        } catch (ClusterException e) {
            giveUpIfStopping(e);
            return;
        }
        updateLastAppliedTermIndex(last);
        progress.advance(last.getIndex());
    }

    /**
     * Ratis loops and keeps its folder locked if it sees a failure during shutdown. A datastore that is being reopened fails just before
     * that begins. Any other failure is thrown, and stops the engine.
     */
    private void giveUpIfStopping(ClusterException failure) {
        try {
            storage.writer().discarded();
        } catch (ClusterException closed) {
            LOG.debug("the staged changes are gone with the datastore: {}", closed.getMessage());
        }
        if (failure.code() != ErrorCode.UNAVAILABLE && !isClosing(LOOKAHEADS_PER_RETRY * LOOKAHEAD_MILLIS)) {
            throw failure;
        }
        givenUp = true;
    }

    /** Retries a write until shutdown while the disk rejects it; of later entries only withdrawals are applied meanwhile. */
    private void writeRetrying(Consumer<PinRemovals> write) {
        for (int attempt = 1; ; attempt++) {
            PinRemovals removals = gate.enter();
            ClusterException failure;
            try {
                write.accept(removals);
                blocked = false;
                return;
            } catch (ClusterException e) {
                failure = e;
            } finally {
                gate.leave();
            }
            if (attempt % 60 == 1) {
                LOG.error("a committed entry cannot be written, retrying: {}", failure.getMessage());
            }
            blocked = true;
            observer.applyBlocked();
            if (closesDuringLookahead()) {
                throw failure;
            }
        }
    }

    /** Applies withdrawals as they are committed, for about a second. Returns true if the engine is closing. */
    private boolean closesDuringLookahead() {
        boolean works = true;
        for (int round = 0; round < LOOKAHEADS_PER_RETRY; round++) {
            works = works && lookAhead();
            if (isClosing(LOOKAHEAD_MILLIS)) {
                return true;
            }
        }
        return false;
    }

    private boolean lookAhead() {
        try {
            RaftLog log = getServer().join().getDivision(getGroupId()).getRaftLog();
            return lookahead.advance(
                    index -> log.get(index)
                            .getStateMachineLogEntry()
                            .getLogData()
                            .asReadOnlyByteBuffer(),
                    getLastAppliedTermIndex().getIndex(),
                    log.getLastCommittedIndex());
        } catch (IOException | RuntimeException e) {
            LOG.debug("the log is not available for the lookahead: {}", e.toString());
            return false;
        }
    }

    private boolean isClosing(long waitMillis) {
        try {
            return closing.await(waitMillis, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Stops retrying failed writes. Thread-safe. */
    public void stopSoon() {
        closing.countDown();
    }

    /**
     * Fsyncs the pin set, so that the log can be purged up to the last applied entry.
     *
     * @throws IOException if the write fails; Ratis survives no other kind of exception here
     */
    @Override
    public long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last.getIndex() < 0) {
            return last.getIndex();
        }
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        PinStorage.applied(batch, last);
        try {
            storage.store().write(batch, Durability.SYNC);
        } catch (ClusterException e) {
            throw new IOException(e.getMessage(), e);
        }
        snapshot = last;
        return last.getIndex();
    }

    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        TermIndex last = snapshot;
        return last == null ? null : pinsOf(last);
    }

    private synchronized LazySnapshot pinsOf(TermIndex last) {
        LazySnapshot known = onDemand;
        if (known == null || !known.getTermIndex().equals(last)) {
            known = new LazySnapshot(last, () -> writeSnapshot(last));
            onDemand = known;
        }
        return known;
    }

    private FileInfo writeSnapshot(TermIndex last) throws IOException {
        FileInfo file =
                SnapshotFile.write(storage, LazySnapshot.file(Objects.requireNonNull(folder, "not initialized"), last));
        LOG.info(
                "sending a snapshot of {} pins, {} bytes, to a peer that is behind",
                storage.pins().size(),
                file.getFileSize());
        return file;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        observer.leaderChanged();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        observer.configurationCommitted(configuration.getPeersList().stream()
                .map(member -> PeerId.parse(member.getId().toStringUtf8()))
                .sorted()
                .toList());
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        observer.stopped("the log cannot be written: " + cause.getMessage());
    }

    @Override
    public void close() {
        stopSoon();
        getLifeCycle().checkStateAndClose();
        progress.close();
    }
}
