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
package org.pinion.consensus.swap;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.SwapTarget;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;

/** The pin set for {@link PagedRows}. Each page that is read goes to the new engine's first state. For one thread. */
final class PinRows implements PagedRows.Source {
    private static final int CHANGES_PER_READ = 4096;
    private static final int MAX_CHANGES = 1 << 17;
    private static final int MAX_CONTESTED = 10_000;

    private final Part<PinState> pins;
    private final Part<PinCodec> codec;
    private final Part<PinChanges> changes;
    private final Part<Consensus> consensus;
    private final SwapTarget.Staging staging;
    private final Set<Cid> contested = new HashSet<>();
    private PinChanges.Position position;

    PinRows(Parts parts, SwapTarget.Staging staging) {
        pins = parts.of(PinState.class);
        codec = parts.of(PinCodec.class);
        changes = parts.of(PinChanges.class);
        consensus = parts.of(Consensus.class);
        this.staging = staging;
        position = changes.get().end();
    }

    /** The stored bytes of equal pins can differ between peers, so they are encoded again. */
    @Override
    public Cursor<Row> rowsAfter(byte[] key) {
        PinCodec form = codec.get();
        return pins.get().list(key.length == 0 ? null : Cid.ofBytes(key)).map(pin -> {
            if (hidesOperatorsVersion(pin) && contested.add(pin.cid()) && contested.size() > MAX_CONTESTED) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "more than " + MAX_CONTESTED
                                + " pins have concurrent versions that are not merged yet; try again later");
            }
            return new Row(pin.cid().bytes(), form.encode(pin));
        });
    }

    /** Only the stored version survives a swap. Other owners have records, but the operator's claim is nothing but its version. */
    private boolean hidesOperatorsVersion(Pin stored) {
        return OwnerMarks.isMarked(stored)
                && OwnerMarks.of(stored).operators() == null
                && consensus.get() instanceof ConditionalConsensus versions
                && versions.read(stored.cid()).all().stream()
                        .anyMatch(version -> OwnerMarks.of(version).operators() != null);
    }

    /** A pin whose concurrent versions have to be merged before the swap. */
    Optional<Cid> unmerged() {
        contested.removeIf(
                cid -> pins.get().get(cid).filter(this::hidesOperatorsVersion).isEmpty());
        return contested.stream().findAny();
    }

    @Override
    public boolean takeChanges(Consumer<byte[]> keys) {
        PinChanges log = changes.get();
        PinChanges.Position end = log.end();
        for (int taken = 0; position.epoch() != end.epoch() || position.sequence() < end.sequence(); ) {
            PinChanges.Page page = log.after(position, CHANGES_PER_READ).orElse(null);
            if (page == null || taken > MAX_CHANGES) {
                position = end;
                return false;
            }
            if (page.cids().isEmpty()) {
                break;
            }
            page.cids().forEach(cid -> keys.accept(cid.bytes()));
            taken += page.cids().size();
            position = page.next();
        }
        return true;
    }

    @Override
    public void pageRead(byte[] after, byte @Nullable [] through, List<Row> rows) {
        staging.replacePage(after, through, rows);
    }
}
