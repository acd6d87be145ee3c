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
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pinion.json.model.trash.TrashRestoreResult;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.PinText;
import org.pinion.toolkit.internal.TrashEntry;
import org.pinion.toolkit.text.ReportTexts;

/**
 * Restores removed pins with all their owners. For one thread at a time; blocks.
 *
 * @param text writes the pins for the import
 * @param importer writes pins with their creation time, and allocates the copies that they lack
 */
record PinRestore(RestoreRequest request, PinState state, PinText text, PinsetImport importer) {
    static final String FORCE_ADVICE = "; --force pins it anyway, in case another node has it";

    /** Returns a line for each pin. */
    List<TrashRestoreResult> restore(List<TrashedPin> pins) {
        List<Pin> writes = new ArrayList<>();
        List<Supplier<TrashRestoreResult>> results = new ArrayList<>();
        for (TrashedPin trashed : pins) {
            Pin pin = trashed.pin();
            try {
                RestoreContent content = request.content(trashed, FORCE_ADVICE);
                writeParts(content.parts());
                writes.add(trashed.restored(
                        request.scope().cluster().members(), request.clock().instant()));
                results.add(() -> request.restored(
                        pin,
                        TrashText.label(pin),
                        content,
                        wasTakenOver(pin) ? "its former owner cannot be restored, so the operator owns it now" : ""));
            } catch (ClusterException | IllegalArgumentException e) {
                String message = "cannot restore " + TrashText.label(pin) + ": " + e.getMessage();
                results.add(() -> RestoreRequest.line(pin, RestoreRequest.REFUSE, message));
            }
        }
        write(writes);
        return results.stream().map(Supplier::get).toList();
    }

    /** With the cluster DAG in the pin set, no concurrent unpin takes the shards for unused. */
    private void writeParts(List<Pin> parts) {
        for (PinType type : List.of(PinType.CLUSTER_DAG, PinType.SHARD)) {
            write(parts.stream().filter(part -> part.type() == type).toList());
        }
    }

    private boolean wasTakenOver(Pin removed) {
        return OwnerMarks.of(removed).operators() == null
                && state.get(removed.cid())
                        .filter(pin -> OwnerMarks.of(pin).operators() != null)
                        .isPresent();
    }

    private void write(List<Pin> pins) {
        // A pin that somebody added meanwhile keeps its newer options, unless it lacks the content.
        String lines = pins.stream()
                .filter(pin -> state.get(pin.cid())
                        .filter(live -> TrashEntry.covers(live, pin))
                        .isEmpty())
                .map(text::line)
                .collect(Collectors.joining());
        if (request.dryRun() || lines.isEmpty()) {
            return;
        }
        long expired = 0;
        try (Cursor<PinsetImport.Progress> run = importer.start(
                new ByteArrayInputStream(lines.getBytes(StandardCharsets.UTF_8)),
                new PinsetImport.Wishes(false, false, false))) {
            for (PinsetImport.Progress progress = run.next(); progress != null; progress = run.next()) {
                expired = progress.expired();
            }
        } catch (ClusterException e) {
            throw RestoreRequest.stoppedBy(e);
        }
        if (expired > 0) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, ReportTexts.pins(expired) + " expired during the restore; run it again");
        }
    }
}
