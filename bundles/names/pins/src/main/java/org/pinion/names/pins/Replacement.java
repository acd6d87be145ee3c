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
package org.pinion.names.pins;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.names.common.store.Inheritance;
import org.pinion.names.common.store.NameOptions;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.ReleasePlan;
import org.pinion.names.common.store.ShrunkContent;
import org.pinion.names.common.store.SourceSequences;
import org.pinion.names.common.store.VersionDetails;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionNotes;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.names.common.switching.DurationParameters;
import org.pinion.names.common.switching.EmptyContent;
import org.pinion.names.common.switching.SwitchRules;
import org.pinion.names.common.switching.VersionQuota;
import org.pinion.names.common.switching.VersionSwitch;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.internal.VersionedAdder;
import org.pinion.toolkit.text.ReportTexts;

/**
 * One run that gives a name a new version, from before its upload until its switch. Of runs that overlap, the first to switch wins and
 * the others fail, so that no success is undone at once. For one thread; blocks.
 */
final class Replacement implements SwitchRules, Cursor<PublishProgress> {
    private static final Duration DEFAULT_WAIT = Duration.ofHours(24);

    /** How long stored content waits for an older attempt, so that two peers do not switch at the same moment. */
    private static final Duration MAX_YIELD = Duration.ofSeconds(5);

    private static final String ALLOW_EMPTY = "--allow-empty";
    private static final int CONFLICT = 409;

    private final PinNamesModule module;
    private final Executors executors;
    private final PinName name;
    private final VersionedAdder.Options options;
    private final Duration timeout;
    private final Instant started;
    private final VersionHistory before;
    private final Takeover takeover;

    private OptionalLong origin = OptionalLong.empty();
    private OptionalLong storedNanos = OptionalLong.empty();
    private List<Cid> released = List.of();
    private long uploadedBytes = -1;
    private boolean isUpload;
    private @Nullable Running running;

    private record Running(PublishAttempt attempt, VersionSwitch change) {}

    /** Refuses what can be refused before the upload, and changes nothing. */
    Replacement(PinNamesModule module, Caller caller, PinName name, VersionedAdder.Options options) {
        this.module = module;
        this.name = name;
        this.options = options;
        executors = module.switches().executors();
        module.terms().checkMayChange(caller);
        if (options.keep() < 0 || options.keep() > VersionPolicy.MAX_KEEP) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "keep is " + options.keep() + "; it must be from 1 to " + VersionPolicy.MAX_KEEP);
        }
        timeout = waitTimeout(options.waitTimeout());
        started = module.now().truncatedTo(ChronoUnit.MILLIS);
        module.store().catchUp();
        before = module.store().read(name.key());
        PinNamespace.INSTANCE.checkCapacity(module.store(), name);
        takeover = new Takeover(module, name, before);
        if (present().isEmpty()) {
            module.plainPins().checkOneMore(name.user());
        }
    }

    private static Duration waitTimeout(String text) {
        try {
            return text.isEmpty() ? DEFAULT_WAIT : DurationParameters.waitTimeout(text);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, String.valueOf(e.getMessage()), e);
        }
    }

    private VersionHistory history() {
        return module.store().get(name.key());
    }

    /** What the name stands for now, newest first. */
    List<Pin> present() {
        return Stream.concat(history().keptVersions().stream().map(NameVersion::pin), takeover.pins().stream())
                .toList();
    }

    /** Without {@code --keep}, the number is only what this peer assumes. */
    private VersionPolicy policy(VersionHistory history, PinOptions terms, boolean hasCaughtUp) {
        if (options.keep() > 0) {
            return new VersionPolicy(options.keep(), Duration.ZERO, terms);
        }
        int keep = history.live().isEmpty() ? 1 : history.policy().orElseThrow().keep();
        return new VersionPolicy(keep, Duration.ZERO, terms, Inheritance.NONE.with(Inheritance.Setting.KEEP, true))
                .writtenBy(hasCaughtUp);
    }

    private List<Cid> releasedBy(@Nullable Cid next, VersionHistory history, VersionNotes notes) {
        int keep =
                policy(history, PinOptions.NONE, module.store().hasCaughtUp()).keptCount();
        return Stream.concat(
                        history.plan(null, keep, notes).released().stream().map(NameVersion::cid),
                        takeover.releasedBy(next, notes.isComplete() ? keep : Math.max(2, keep)).stream())
                .toList();
    }

    private VersionNotes notes(Cid cid, VersionHistory history, long bytes) {
        return new VersionNotes(bytes, isIncomplete(cid, history), null, null);
    }

    /** The notes as the switch will write them, when it has taken the plain pins over. */
    private VersionNotes compared(Cid cid, VersionHistory history, long bytes) {
        VersionNotes notes = notes(cid, history, bytes);
        if (options.allowsEmpty() || isRollback()) {
            return notes;
        }
        ShrunkContent sizes = module.store().sizes();
        return takeover.pins().isEmpty()
                ? sizes.compared(cid, notes, history.keptVersions())
                : sizes.compared(cid, notes, takeover.pins().get(0).cid(), -1);
    }

    private void checkQuotaOfPins(Cid cid, VersionHistory history, VersionNotes notes) {
        if (!history.kept().contains(cid) && releasedBy(cid, history, notes).isEmpty()) {
            module.plainPins().checkOneMore(name.user());
        }
    }

    /** Content that has been complete stays so, because its new version takes the place of the earlier one. */
    private boolean isIncomplete(Cid cid, VersionHistory history) {
        Optional<Boolean> earlier = history.versions().stream()
                .filter(version -> version.cid().equals(cid))
                .findFirst()
                .map(version -> version.notes().isIncomplete());
        return isUpload ? options.isIncomplete().getAsBoolean() && earlier.orElse(true) : earlier.orElse(false);
    }

    /** The quota for content whose CID is not known yet. */
    Optional<VersionQuota.Budget> uploadBudget() {
        return module.switches().quota().budget(name.user(), releasedBy(null, history(), VersionNotes.NONE));
    }

    /** Begins to switch back to an earlier version, whose content the {@code holders} have. */
    void beginRollback(NameVersion target, PinOptions terms, List<PeerId> holders) {
        origin = OptionalLong.of(target.origin());
        begin(Pin.of(target.cid(), terms).withAllocations(holders), false);
    }

    /**
     * Records the attempt. The cursor can be read afterwards.
     *
     * @param isEmpty whether the upload has shown that the content is empty, which its CID does not always
     */
    void begin(Pin content, boolean isEmpty) {
        Cid cid = content.cid();
        VersionHistory history = history();
        if (!options.allowsEmpty() && (isEmpty || EmptyContent.isEmpty(cid))) {
            EmptyContent.requireNothingReplaced(
                    name.quoted(), cid, present().stream().map(Pin::cid).toList(), ALLOW_EMPTY);
        }
        checkQuotaOfPins(cid, history, notes(cid, history, uploadedBytes));
        Instant now = module.now().truncatedTo(ChronoUnit.MILLIS);
        VersionPolicy policy = policy(history, content.options(), module.store().hasCaughtUp());
        PublishAttempt attempt = PublishAttempt.start(
                        executors.random(), cid, now, now.plus(timeout), name.user(), policy, SourceSequences.NONE)
                .ownedBy(name.user());
        VersionSwitch.Request request =
                new VersionSwitch.Request(name.key(), name.quoted(), attempt, content.allocations());
        running = new Running(attempt, new VersionSwitch(module.switches(), request, this));
    }

    /** Begins to switch to content that an add has just stored. {@code bytes} is negative if it is unknown. */
    void beginUploaded(Pin content, boolean isEmpty, long bytes) {
        isUpload = true;
        uploadedBytes = bytes;
        begin(content, isEmpty);
    }

    @Override
    public long uploadedBytes() {
        return uploadedBytes;
    }

    /** Pins the content at once, on the peers to which an add has just sent its blocks. */
    void claim(Pin added) {
        try {
            module.pins().claimAdded(name.key(), running().attempt, added);
        } catch (ClusterException e) {
            throw running().change.abandon(e);
        }
    }

    private Running running() {
        return Objects.requireNonNull(running);
    }

    @Override
    public Optional<VersionQuota.Budget> budget(VersionHistory history, PublishAttempt attempt) {
        VersionNotes notes = compared(attempt.cid(), history, uploadedBytes).orGoodIfUnmeasured();
        return module.switches()
                .quota()
                .budget(name.user(), releasedBy(attempt.cid(), history, notes))
                .map(budget -> notes.isSuspect() ? budget.sparing(ALLOW_EMPTY) : budget);
    }

    @Override
    public boolean allows(StorageStatus copies, Duration timeLeft, BooleanSupplier isCancelled) {
        PublishAttempt attempt = running().attempt;
        VersionHistory history = module.store().read(name.key());
        checkMaySwitch(history, attempt);
        if (copies.hasFailed()) {
            throw new ClusterException(
                    ErrorCode.STORAGE, attempt.cid() + " has " + copies + "; remove the cause and try again");
        }
        if (!copies.isStored()) {
            return false;
        }
        storedNanos = OptionalLong.of(storedNanos.orElse(executors.nanoTime()));
        return executors.nanoTime() - storedNanos.getAsLong() >= MAX_YIELD.toNanos()
                || history.running(module.now()).stream()
                        .noneMatch(other -> PublishAttempt.OLDEST_FIRST.compare(other, attempt) < 0);
    }

    @Override
    public boolean isRollback() {
        return origin.isPresent();
    }

    private void checkMaySwitch(VersionHistory history, PublishAttempt attempt) {
        if (history.ends().containsKey(attempt.claimId())) {
            throw new HttpStatusException(CONFLICT, attempt.cid() + " was unpinned during this run; try again");
        }
        // A version that was made before this run has only arrived late.
        Optional<NameVersion> rival = history.live()
                .filter(live -> !live.cid().equals(attempt.cid())
                        && !live.time().isBefore(started)
                        && !Takeover.isAdopted(live))
                .filter(live ->
                        before.versions().stream().noneMatch(known -> known.id().equals(live.id())));
        if (rival.isPresent()) {
            throw overtaken(rival.get());
        }
    }

    private HttpStatusException overtaken(NameVersion winner) {
        return new HttpStatusException(
                CONFLICT,
                "a concurrent run has overtaken this one, and " + name.quoted() + " is now " + winner.cid()
                        + "; run the command again to replace that");
    }

    @Override
    public NameStore.Appended commit(PublishAttempt attempt, int copies, long bytes) {
        boolean hasCaughtUp = module.store().catchUp();
        return module.locks().call(name.key(), () -> {
            checkMaySwitch(module.store().read(name.key()), attempt);
            checkRoomForSpared(attempt.cid(), bytes);
            // The number is read again, because this peer may have lacked the history when the run began.
            VersionPolicy policy = policy(history(), attempt.policy().terms(), hasCaughtUp);
            List<Cid> earlier = present().stream().map(Pin::cid).distinct().toList();
            takeOver(policy);
            VersionHistory history = history();
            long sequence = history.nextSequence(module.now(), module.self());
            NameVersion version = attempt.succeeded(sequence, origin.orElse(sequence), module.now())
                    .withPolicy(policy)
                    .withDetails(new VersionDetails(history.nextNumber(), NameOptions.OFF, copies))
                    .withNotes(notes(attempt.cid(), history, bytes));
            NameStore.Appended appended = options.allowsEmpty()
                    ? module.store().appendUnchecked(name.key(), version, attempt)
                    : module.store().append(name.key(), version, attempt);
            List<Cid> kept = history().kept();
            released = earlier.stream().filter(cid -> !kept.contains(cid)).toList();
            return appended;
        });
    }

    /** The check at the beginning has assumed that the content has not shrunk. */
    private void checkRoomForSpared(Cid cid, long bytes) {
        VersionNotes notes = compared(cid, history(), bytes);
        try {
            if (notes.isSuspect()) {
                checkQuotaOfPins(cid, history(), notes);
            }
        } catch (QuotaExceededException e) {
            throw new HttpStatusException(
                    e.httpStatus(), e.getMessage() + "; " + VersionQuota.sparedRemedy(ALLOW_EMPTY));
        }
    }

    /** A failure here comes before the version is written, so the attempt can be given up. */
    private void takeOver(VersionPolicy policy) {
        try {
            takeover.run(policy);
        } catch (ClusterException e) {
            throw new HttpStatusException(
                    e.httpStatus(), "its earlier pins could not be taken over: " + e.getMessage());
        }
    }

    @Override
    public @Nullable PublishProgress next() {
        VersionSwitch.Progress progress = running().change.next();
        if (progress == null) {
            return null;
        }
        NameVersion version = progress.switched().orElse(null);
        if (version == null) {
            return report(progress, progress.copies().toString(), null);
        }
        Optional<NameVersion> winner = module.store()
                .read(name.key())
                .live()
                .filter(live -> !live.cid().equals(version.cid()));
        if (winner.isPresent()) {
            throw overtaken(winner.get());
        }
        released.forEach(module.pins()::reconcile);
        String label = Objects.requireNonNull(version.details()).label();
        return report(
                progress,
                name.quoted() + " is now " + version.cid() + " (" + label + "), which has " + progress.copies()
                        + releasedText(),
                label);
    }

    @Override
    public String warning() {
        VersionHistory history = history();
        int complete = ReleasePlan.newestComplete(history.keptVersions());
        if (complete == 0) {
            return "";
        }
        return "Warning: this version is incomplete, "
                + (complete < 0
                        ? "and the name keeps no complete one."
                        : "so the newest complete one, "
                                + history.details(history.keptVersions().get(complete))
                                        .label() + ", stays pinned.");
    }

    private String releasedText() {
        return released.isEmpty()
                ? ""
                : "; released "
                        + ReportTexts.firstOf(
                                released.stream().map(Cid::toString).toList(), 3);
    }

    private PublishProgress report(VersionSwitch.Progress progress, String message, @Nullable String label) {
        return new PublishProgress(
                name.text(),
                running().attempt.cid(),
                progress.switched().isPresent(),
                progress.copies().complete(),
                progress.copies().required(),
                message,
                /* path= */ null,
                /* sequence= */ null,
                progress.warning().isEmpty() ? null : progress.warning(),
                label,
                /* link= */ null);
    }

    /** Ends the wait of a run that has begun. Any thread. */
    void cancel() {
        running().change.cancel();
    }

    @Override
    public void close() {
        if (running != null) {
            running.change.close();
        }
    }
}
