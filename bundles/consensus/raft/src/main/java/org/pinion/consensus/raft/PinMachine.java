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
package org.pinion.consensus.raft;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.PinChange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.DurableFiles;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts what was agreed into the pin set. The log is on disk before, so the pin set need not be synced: after a crash it stands at
 * an earlier entry, and the rest is applied again. A snapshot is therefore no copy, but a sync; a file with all pins is made
 * only for a peer that needs one. The engine calls it on one thread; {@link #pause} and the getters come from others.
 */
final class PinMachine extends BaseStateMachine {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final long RETRY_MILLIS = 1000;

    private final Storage storage;
    private final boolean keepsPins;
    private final Observer observer;
    private final AppliedIndex applied = new AppliedIndex();
    private final CountDownLatch closing = new CountDownLatch(1);
    private final CatchUpGate gate;
    private @Nullable Path folder;
    private volatile @Nullable Path incoming;
    private volatile @Nullable LogDirectorySync logDirectory;
    private volatile @Nullable TermIndex snapshot;
    private @Nullable PinsOnDemand onDemand;
    /** An entry was not written, as the engine ends: it and all after it are left to the next start. */
    private boolean givenUp;

    /** Hears what happens. Must not block. */
    interface Observer extends PinFile.Listener {
        /** Somebody else leads, or the same in another term. */
        void leaderChanged();

        /** What was agreed cannot be written here; told again and again until it can. */
        void stuck();

        /** The engine ended by itself. */
        void stopped(String reason);
    }

    /**
     * Not started yet.
     *
     * @param keepsPins whether pins that are there without a log are the beginning of this cluster; else they are replaced
     */
    PinMachine(Storage storage, boolean keepsPins, Observer observer) {
        this.storage = storage;
        this.keepsPins = keepsPins;
        this.observer = observer;
        gate = new CatchUpGate(storage);
    }

    /** See {@link CatchUpGate#release}. Any thread. */
    boolean releaseUnpins() {
        return gate.release(observer);
    }

    /** Completes when that entry is in the pin set of this peer. Any thread. */
    CompletableFuture<Void> applied(long index) {
        return applied.reached(index);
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

    /** A snapshot of the leader is complete. The engine is about to delete the log that it replaces, and does not fsync it. */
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

    /** A snapshot of the leader has arrived. */
    @Override
    public void reinitialize() throws IOException {
        getLifeCycle().startAndTransition(this::load, IOException.class);
    }

    private void load() throws IOException {
        TermIndex last = storage.applied();
        if (last == null && keepsPins && storage.pins().size() > 0) {
            last = TermIndex.valueOf(0, 0);
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            Storage.applied(batch, last);
            storage.store().write(batch, Durability.SYNC);
        }
        for (Path file : files()) {
            TermIndex sent = PinsOnDemand.termIndex(file);
            if (sent != null && (last == null || sent.getIndex() > last.getIndex())) {
                install(file, sent, last == null || last.getTerm() == 0);
                LOG.info(
                        "took over the pin set of the leader as of entry {}: {} pins",
                        sent,
                        storage.pins().size());
                last = sent;
            }
            Files.delete(file);
        }
        snapshot = last;
        setLastAppliedTermIndex(last == null ? TermIndex.INITIAL_VALUE : last);
        applied.advance(getLastAppliedTermIndex().getIndex());
    }

    /** {@code foreign}: the present pins did not come from this cluster's log, so that nobody has unpinned those that go. */
    private void install(Path file, TermIndex sent, boolean foreign) throws IOException {
        PinFile.check(file, storage.codec());
        Removals removals = gate.enter();
        try {
            PinFile.apply(storage, file, sent, foreign ? Removals.keepingContent(storage) : removals, observer);
        } finally {
            gate.leave();
        }
    }

    private List<Path> files() throws IOException {
        Path here = folder;
        if (here == null || !Files.isDirectory(here)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(here)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        TermIndex last = TermIndex.valueOf(entry);
        List<Change> changes =
                Change.decode(entry.getStateMachineLogEntry().getLogData().asReadOnlyByteBuffer());
        startFromNothing(last);
        Removals removals = gate.enter();
        try {
            for (int from = 0; from < changes.size(); ) {
                int to = distinct(changes, from);
                apply(changes.subList(from, to), last, to == changes.size(), removals);
                from = to;
            }
        } finally {
            gate.leave();
        }
        reached(last);
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public void notifyTermIndexUpdated(long term, long index) {
        TermIndex last = TermIndex.valueOf(term, index);
        startFromNothing(last);
        reached(last);
    }

    private void reached(TermIndex last) {
        if (givenUp) {
            return;
        }
        updateLastAppliedTermIndex(last);
        applied.advance(last.getIndex());
    }

    /** Who gets the log from its first entry has to begin with an empty pin set. */
    private void startFromNothing(TermIndex first) {
        if (first.getIndex() == 0 && storage.pins().size() > 0) {
            gate.enter();
            try {
                Removals.keepingContent(storage).removeAll(this::write);
            } finally {
                gate.leave();
            }
        }
    }

    /** Where the changes end that touch no pin twice: a batch is staged against what is stored. */
    private static int distinct(List<Change> changes, int from) {
        Set<Object> seen = new HashSet<>();
        int to = from;
        while (to < changes.size() && seen.add(changes.get(to).cid())) {
            to++;
        }
        return to;
    }

    private void apply(List<Change> changes, TermIndex entry, boolean ends, Removals removals) {
        boolean room = changes.stream().allMatch(change -> change.value() == null);
        WriteBatch batch = new WriteBatch(room ? Purpose.MAKING_ROOM : Purpose.RECORDS);
        List<PinChange> done = new ArrayList<>(changes.size());
        for (Change change : changes) {
            byte[] value = change.value();
            if (value != null) {
                Pin pin = storage.codec().decode(value);
                storage.writer().put(batch, pin, value);
                done.add(new PinChange(pin, true));
            } else {
                storage.pins()
                        .get(change.cid())
                        .ifPresentOrElse(
                                old -> removals.stage(batch, old, done),
                                () -> storage.writer().remove(batch, change.cid()));
            }
        }
        if (ends) {
            Storage.applied(batch, entry);
        }
        write(batch, done);
    }

    /**
     * What was agreed must get into the pin set: while the disk refuses it, nothing else is applied. It never throws, as an engine
     * that hears of a failure while it ends goes round in circles and keeps the lock of its folder.
     */
    private void write(WriteBatch batch, List<PinChange> changes) {
        for (int attempt = 1; !givenUp; attempt++) {
            try {
                storage.store().write(batch, Durability.LATER);
                storage.writer().written();
                observer.changed(changes);
                return;
            } catch (ClusterException e) {
                if (attempt % 60 == 1) {
                    LOG.error("what was agreed cannot be written, trying again: {}", e.getMessage());
                }
                observer.stuck();
                givenUp = isClosing();
            }
        }
        storage.writer().discarded();
    }

    private boolean isClosing() {
        try {
            return closing.await(RETRY_MILLIS, TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return true;
        }
    }

    /** Ends waiting for the disk. Any thread. */
    void stopSoon() {
        closing.countDown();
    }

    /**
     * Everything up to now is on disk, so that the log need not keep it.
     *
     * @throws IOException if the disk refuses; the engine goes on after no other kind of failure
     */
    @Override
    public long takeSnapshot() throws IOException {
        TermIndex last = getLastAppliedTermIndex();
        if (last.getIndex() < 0) {
            return last.getIndex();
        }
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        Storage.applied(batch, last);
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

    private synchronized PinsOnDemand pinsOf(TermIndex last) {
        PinsOnDemand known = onDemand;
        if (known == null || !known.getTermIndex().equals(last)) {
            known = new PinsOnDemand(last, () -> {
                try {
                    Path here = Objects.requireNonNull(folder, "not initialized");
                    FileInfo file = PinFile.write(storage, PinsOnDemand.file(here, last));
                    LOG.info(
                            "{} pins, {} bytes, go to a peer that lacks entries",
                            storage.pins().size(),
                            file.getFileSize());
                    return file;
                } catch (IOException e) {
                    throw new UncheckedIOException("the pin set cannot be written to a file for another peer", e);
                }
            });
            onDemand = known;
        }
        return known;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        observer.leaderChanged();
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        observer.stopped("the log cannot be written: " + cause.getMessage());
    }

    @Override
    public void close() {
        stopSoon();
        getLifeCycle().checkStateAndClose();
        applied.close();
    }
}
