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
package org.pinion.maintenance.trash;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.trash.TrashRestoreResult;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.PinState;
import org.pinion.spi.state.PinText;
import org.pinion.toolkit.text.ReportTexts;

/**
 * One {@code trash restore}. Reading the cursor does the work, a page of pins at a time, and yields a line for each pin. It fails
 * after the last line if a pin was not restored. For one thread at a time; blocks.
 */
final class TrashRestore implements Cursor<TrashRestoreResult> {
    /** A user's pins are written one at a time, and after these failures each would wait for its own timeout. */
    private static final Set<ErrorCode> OUTAGES = Set.of(ErrorCode.UNAVAILABLE, ErrorCode.TIMEOUT);

    private final Services services;
    private final ClusterTrash cluster;
    private final TrashSelection selection;
    private final Request request;
    private final Queue<TrashRestoreResult> lines = new ArrayDeque<>();
    private @Nullable Cid after;
    private boolean more = true;
    private @Nullable ClusterException outage;
    private long restored;
    private long refused;

    /**
     * What a restore works with.
     *
     * @param clock the wall clock
     * @param state the pin set
     * @param text writes the pins for the import
     * @param importer writes pins with their creation time, and allocates the copies that they lack
     * @param done called with the number of pins after each write
     */
    record Services(InstantSource clock, PinState state, PinText text, PinsetImport importer, IntConsumer done) {}

    /**
     * What to restore.
     *
     * @param arguments CIDs and names; if there are none, the filter selects the pins
     * @param filter selects pins by time and name
     * @param force whether a pin is restored although no copy is known
     * @param dryRun whether nothing is written
     * @param own the unpins of the user whose requests are restored; null to restore pins with all their owners
     */
    record Request(
            List<String> arguments,
            TrashFilter filter,
            boolean force,
            boolean dryRun,
            @Nullable UserTrash own) {}

    TrashRestore(Services services, ClusterTrash cluster, TrashSelection selection, Request request) {
        this.services = services;
        this.cluster = cluster;
        this.selection = selection;
        this.request = request;
    }

    @Override
    public @Nullable TrashRestoreResult next() {
        while (lines.isEmpty() && more) {
            restore(nextPins());
        }
        if (lines.isEmpty()) {
            checkComplete();
        }
        return lines.poll();
    }

    private List<TrashedPin> nextPins() {
        if (!request.arguments.isEmpty()) {
            more = false;
            return selection.resolve(request.arguments);
        }
        ClusterTrash.Page page = selection.page(request.filter, after);
        more = page.more();
        after = page.last();
        return page.pins();
    }

    private void checkComplete() {
        if (outage != null) {
            throw stoppedBy(outage);
        }
        if (refused > 0) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    refused + " of " + ReportTexts.pins(refused + restored) + " cannot be restored");
        }
        if (restored > 0 && request.arguments.isEmpty() && cluster.lostPeers()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "a peer stopped responding during the restore" + TrashText.doubts(cluster)
                            + "; run it again for the rest");
        }
        if (restored == 0) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "no pin in the trash matches" + TrashText.doubts(cluster) + "; \"trash ls\" lists what it has");
        }
    }

    private void restore(List<TrashedPin> pins) {
        Instant now = services.clock.instant();
        List<Pin> writes = new ArrayList<>();
        List<Supplier<TrashRestoreResult>> results = new ArrayList<>();
        int accepted = 0;
        for (TrashedPin trashed : pins) {
            try {
                List<TrashedPin> parts = parts(trashed);
                List<PeerId> holders = checkCopies(trashed, parts);
                List<Pin> partPins = parts.stream()
                        .map(part -> part.restored(cluster.members(), now))
                        .toList();
                UserTrash own = request.own;
                if (own == null) {
                    writeParts(partPins);
                    writes.add(trashed.restored(cluster.members(), now));
                } else if (!request.dryRun) {
                    own.restore(trashed.pin(), holders, partPins);
                }
                String source = trashed.pin().type() == PinType.META && parts.isEmpty() ? "" : source(holders);
                results.add(
                        () -> accepted(trashed, holders, source, trashed.pin().isExpired(now)));
                accepted++;
            } catch (ClusterException | IllegalArgumentException e) {
                refused++;
                String message = "cannot restore " + TrashText.label(trashed.pin()) + ": " + e.getMessage();
                results.add(() -> line(trashed, false, List.of(), false, message));
                if (request.own != null
                        && OUTAGES.contains(ClusterException.of(e).code())) {
                    outage = ClusterException.of(e);
                    more = false;
                    break;
                }
            }
        }
        write(writes);
        restored += accepted;
        results.forEach(result -> lines.add(result.get()));
        if (accepted > 0 && !request.dryRun) {
            services.done.accept(accepted);
        }
    }

    /** With the cluster DAG in the pin set, no concurrent unpin takes the shards for unused. */
    private void writeParts(List<Pin> parts) {
        for (PinType type : List.of(PinType.CLUSTER_DAG, PinType.SHARD)) {
            write(parts.stream().filter(part -> part.type() == type).toList());
        }
    }

    /** The cluster DAG and the shards that have to be restored with a pin. */
    private List<TrashedPin> parts(TrashedPin trashed) {
        if (trashed.pin().type() != PinType.META) {
            return List.of();
        }
        TrashSelection.ShardedParts parts = selection.parts(trashed.pin());
        if (parts.missing() > 0) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "the trash no longer has " + parts.missing() + " of its shards" + TrashText.doubts(cluster));
        }
        return parts.found();
    }

    /** Returns the peers that have the content or a part of it. */
    private List<PeerId> checkCopies(TrashedPin trashed, List<TrashedPin> parts) {
        List<TrashedPin> content = trashed.pin().type() == PinType.META
                ? parts.stream()
                        .filter(part -> part.pin().type() == PinType.SHARD)
                        .toList()
                : List.of(trashed);
        long lost = content.stream().filter(part -> part.holders().isEmpty()).count();
        if (lost > 0 && !request.force) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "no copy " + (parts.isEmpty() ? "" : "of " + lost + " of its shards ") + "is left in the trash"
                            + TrashText.doubts(cluster) + "; --force pins it anyway, in case another node has it");
        }
        return lost > 0
                ? List.of()
                : (content.isEmpty() ? parts : content)
                        .stream()
                                .flatMap(part -> part.holders().stream())
                                .distinct()
                                .toList();
    }

    private String source(List<PeerId> holders) {
        return holders.isEmpty()
                ? "; no complete copy is known, so the peers will search for the content"
                : " from " + holders.stream().map(cluster::name).sorted().collect(Collectors.joining(", "));
    }

    private TrashRestoreResult accepted(TrashedPin trashed, List<PeerId> holders, String source, boolean expired) {
        String message = (request.dryRun ? "would restore " : "restored ")
                + TrashText.label(trashed.pin())
                + source
                + (expired ? "; it had expired, so it has no expiry now" : "")
                + (wasTakenOver(trashed.pin())
                        ? "; its former owner cannot be restored, so the operator owns it now"
                        : "");
        return line(trashed, !request.dryRun, holders, expired, message);
    }

    private boolean wasTakenOver(Pin removed) {
        return OwnerMarks.of(removed).operators() == null
                && services.state
                        .get(removed.cid())
                        .filter(pin -> OwnerMarks.of(pin).operators() != null)
                        .isPresent();
    }

    private TrashRestoreResult line(
            TrashedPin trashed, boolean written, List<PeerId> holders, boolean expiryRemoved, String message) {
        return new TrashRestoreResult(
                trashed.pin().cid(),
                trashed.pin().options().name(),
                written,
                holders.stream().map(cluster::name).sorted().toList(),
                expiryRemoved,
                message);
    }

    private void write(List<Pin> pins) {
        // A pin that somebody added meanwhile keeps its newer options.
        String text = pins.stream()
                .filter(pin -> !services.state.contains(pin.cid()))
                .map(services.text::line)
                .collect(Collectors.joining());
        if (request.dryRun || text.isEmpty()) {
            return;
        }
        long expired = 0;
        try (Cursor<PinsetImport.Progress> run = services.importer.start(
                new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)),
                new PinsetImport.Wishes(false, false, false))) {
            for (PinsetImport.Progress progress = run.next(); progress != null; progress = run.next()) {
                expired = progress.expired();
            }
        } catch (ClusterException e) {
            throw stoppedBy(e);
        }
        if (expired > 0) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, ReportTexts.pins(expired) + " expired during the restore; run it again");
        }
    }

    private static ClusterException stoppedBy(ClusterException e) {
        String reason = (e.getCause() instanceof ClusterException cause ? cause : e).getMessage();
        return new ClusterException(e.code(), "the restore stopped: " + reason + "; the rest is still in the trash", e);
    }

    @Override
    public void close() {
        more = false;
    }
}
