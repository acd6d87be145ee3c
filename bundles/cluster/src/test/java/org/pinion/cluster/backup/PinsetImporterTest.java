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
package org.pinion.cluster.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.cluster.common.Fakes.pin;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinsetImport.Progress;
import org.pinion.spi.cluster.PinsetImport.Wishes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinFile;
import org.pinion.spi.state.internal.PinText;
import org.pinion.toolkit.internal.ClusterPrivacy;

class PinsetImporterTest {
    private static final Wishes ADD = new Wishes(false, false, false);
    private static final Wishes REPLACE = new Wishes(true, false, false);

    private final Fakes fakes = new Fakes();
    private final List<Integer> backedUpSizes = new ArrayList<>();
    private Callable<?> backup = () -> backedUpSizes.add(fakes.state.pins.size());
    private final PinsetImporter imports = new PinsetImporter(fakes.peer, fakes.pinning(), () -> backup.call());
    private final Instant old = Instant.ofEpochSecond(1_000_000);
    private final List<Pin> saved = new ArrayList<>();
    private int open;

    @BeforeEach
    void threePeers() {
        for (int i = 1; i <= 3; i++) {
            fakes.consensus.peers.add(peer(i));
            fakes.monitor.give("freespace", peer(i), i);
            fakes.monitor.give("ping", peer(i), 0);
        }
        fakes.services.put(PinText.class, new Saved());
        fakes.services.put(
                ClusterPrivacy.class, stub(ClusterPrivacy.class, Map.of("ofContent", none -> Privacy.PUBLIC)));
        fakes.services.put(PinCodec.class, new Texts());
    }

    private Progress run(Wishes wishes) {
        List<Progress> all = Fakes.drain(imports.start(InputStream.nullInputStream(), wishes));
        assertThat(open).isZero();
        assertThat(all).last().satisfies(last -> assertThat(last.done()).isTrue());
        return all.get(all.size() - 1);
    }

    private static Progress counts(long added, long changed, long unchanged, long removed, long expired) {
        return new Progress(added, changed, unchanged, removed, expired, 0, List.of(), true);
    }

    @Test
    void whatDiffersIsWrittenAsItWas() {
        saved.add(pin(1, -1, -1).withTimestamp(old));
        saved.add(pin(2, 2, 2).withAllocations(List.of(peer(1), peer(2))).withTimestamp(old));
        fakes.state.pins.put(cid(1), pin(1, 1, 1));
        fakes.state.pins.put(cid(9), pin(9, -1, -1));
        assertThat(run(new Wishes(true, false, true))).isEqualTo(counts(1, 1, 0, 1, 0));
        assertThat(fakes.state.pins).hasSize(2);
        assertThat(run(ADD)).isEqualTo(counts(1, 1, 0, 0, 0));
        assertThat(fakes.state.pins.values()).containsAll(saved).hasSize(3);
        assertThat(run(ADD)).isEqualTo(counts(0, 0, 2, 0, 0));
    }

    @Test
    void anOldExportDoesNotBringBackOldAllocations() {
        saved.add(pin(1, 1, 1).withAllocations(List.of(peer(2))));
        fakes.state.pins.put(cid(1), pin(1, 1, 1).withAllocations(List.of(peer(3))));
        assertThat(run(ADD)).isEqualTo(counts(0, 0, 1, 0, 0));
        assertThat(fakes.state.pins.get(cid(1)).allocations()).containsExactly(peer(3));
    }

    @Test
    void anOldExportDoesNotTurnARecursivePinIntoADirectOne() {
        saved.add(Pin.of(
                cid(1),
                PinOptions.builder().replication(-1, -1).mode(PinMode.DIRECT).build()));
        fakes.state.pins.put(cid(1), pin(1, -1, -1));
        assertThat(run(REPLACE)).isEqualTo(counts(0, 0, 1, 0, 0));
        assertThat(fakes.state.pins.get(cid(1))).isEqualTo(pin(1, -1, -1));
    }

    @Test
    void replacingRestoresAllocationsAndKeepsThePresentHolderUntilThen() {
        saved.add(pin(1, 1, 1).withAllocations(List.of(peer(2))));
        fakes.state.pins.put(cid(1), pin(1, 1, 1).withAllocations(List.of(peer(3))));
        fakes.services.put(Datastore.class, new TrackerFakes.Store());
        assertThat(run(REPLACE)).isEqualTo(counts(0, 1, 0, 0, 0));
        assertThat(fakes.state.pins.get(cid(1)).allocations()).containsExactly(peer(2), peer(3));
    }

    @Test
    void replacingRemovesWhatIsNotThere() {
        saved.add(pin(1, -1, -1).withTimestamp(old));
        for (int i = 1; i < 5000; i++) {
            fakes.state.pins.put(cid(i), pin(i, -1, -1).withTimestamp(old));
        }
        assertThat(run(REPLACE)).isEqualTo(counts(0, 0, 1, 4998, 0));
        assertThat(fakes.state.pins.values()).containsExactlyElementsOf(saved);
    }

    @Test
    void onlyAnImportThatReplacesSavesThePinSetFirstAndDoesNothingWithoutThat() {
        saved.add(pin(1, -1, -1));
        fakes.state.pins.put(cid(2), pin(2, -1, -1));
        run(ADD);
        run(new Wishes(true, false, true));
        run(REPLACE);
        assertThat(backedUpSizes).containsExactly(2);

        fakes.state.pins.put(cid(2), pin(2, -1, -1));
        backup = () -> {
            throw new ClusterException(ErrorCode.STORAGE, "disk full");
        };
        assertThatThrownBy(() -> run(REPLACE)).hasMessageContaining("disk full; nothing was changed");
        assertThat(fakes.state.pins).containsOnlyKeys(cid(1), cid(2));
    }

    @Test
    void nothingIsRemovedWhenNewPinsCannotBeWritten() {
        saved.add(pin(1, -1, -1));
        fakes.state.pins.put(cid(2), pin(2, -1, -1));
        fakes.consensus.failure = new ClusterException(ErrorCode.UNAVAILABLE, "no leader");
        assertThatThrownBy(() -> run(REPLACE))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE))
                .hasMessageContaining("no leader")
                .hasMessageContaining("run the same import again");
        assertThat(fakes.state.pins).containsOnlyKeys(cid(2));
    }

    @Test
    void pinsOfPeersThatAreNotHereGoToOthers() {
        saved.add(pin(1, 1, 1).withAllocations(List.of(peer(77))).withTimestamp(old));
        saved.add(pin(2, 9, 9).withAllocations(List.of(peer(77))).withTimestamp(old));
        assertThat(run(ADD)).isEqualTo(counts(2, 0, 0, 0, 0));
        assertThat(fakes.state.pins.get(cid(1)).allocations()).containsExactly(peer(3));
        assertThat(fakes.state.pins.get(cid(1)).timestamp()).isEqualTo(old);
        // too few other peers exist, so the pin keeps its saved allocations
        assertThat(fakes.state.pins.get(cid(2)).allocations()).containsExactly(peer(77));
        assertThat(run(ADD)).isEqualTo(counts(0, 0, 2, 0, 0));
    }

    @Test
    void pinsWhoseEndHasPassedAreNotImported() {
        PinOptions ended =
                PinOptions.builder().replication(-1, -1).expireAt(old).build();
        saved.add(Pin.of(cid(1), ended));
        fakes.state.pins.put(cid(1), Pin.of(cid(1), ended));
        assertThat(run(ADD)).isEqualTo(counts(0, 0, 0, 0, 1));
        assertThat(run(REPLACE)).isEqualTo(counts(0, 0, 0, 1, 1));
    }

    @Test
    void anEmptyTextAndAFollowerChangeNothing() {
        fakes.state.pins.put(cid(1), pin(1, -1, -1));
        assertThatThrownBy(() -> run(REPLACE)).hasMessageContaining("the input contains no pins");
        saved.add(pin(2, -1, -1));
        fakes.settings(Fakes.settings(true, true));
        assertThatThrownBy(() -> run(REPLACE)).hasMessageContaining("follower mode");
        assertThat(fakes.state.pins).containsOnlyKeys(cid(1));
    }

    /** Gives the saved pins, whatever the text is. */
    private final class Saved implements PinText {
        @Override
        public String line(Pin pin) {
            return pin.toString();
        }

        @Override
        public PinFile read(InputStream text, boolean partial) {
            open++;
            return new PinFile() {
                private boolean closed;

                @Override
                public long size() {
                    return saved.size();
                }

                @Override
                public Cursor<Pin> pins() {
                    return Cursor.of(saved);
                }

                @Override
                public long leftOut() {
                    return 0;
                }

                @Override
                public List<String> reasons() {
                    return List.of();
                }

                @Override
                public void close() {
                    open -= closed ? 0 : 1;
                    closed = true;
                }
            };
        }
    }

    private static final class Texts implements PinCodec {
        @Override
        public byte[] encode(Pin pin) {
            return pin.toString().getBytes(StandardCharsets.UTF_8);
        }

        @Override
        public Pin decode(byte[] bytes) {
            throw new UnsupportedOperationException("nobody reads them");
        }
    }
}
