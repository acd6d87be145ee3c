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
package org.pinion.state;

import java.time.Instant;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.PinStateWriter;
import org.pinion.spi.state.SearchText;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinFinder;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.RemovedPins;
import org.pinion.toolkit.internal.TrashStore;

/**
 * The pin set over whatever datastore there is now. While there is none, calls wait for it as {@link Part#get} does.
 */
@Component(
        name = "org.pinion.state",
        service = {
            PinState.class,
            PinStateWriter.class,
            PinIndexes.class,
            PinFinder.class,
            PinChanges.class,
            PinGroups.class
        })
public final class PinStateComponent
        implements PinState, PinStateWriter, PinIndexes, PinFinder, RemovedPins, PinChanges, PinGroups {

    /** One scan serves a page of 1,000 pins and what its reader fetches ahead. */
    private static final int FIRST_SORTED_BATCH = 2048;

    private final ProtobufPinCodec codec = new ProtobufPinCodec();
    private final Parts parts;
    private final Part<Datastore> store;
    private final Part<PinSizes> sizes;
    private final InstantSource clock;
    private final AliasSearch aliases;
    private volatile @Nullable Opened opened;

    /** The pin set and the trash of a datastore. */
    private record Opened(Datastore store, StoredPins pins, TrashStore trash) {}

    /** Opens the pin set when it is used first. */
    @Activate
    public PinStateComponent(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        store = parts.of(Datastore.class);
        sizes = parts.of(PinSizes.class);
        clock = executors.clock();
        aliases = new AliasSearch(parts);
        store.listen(() -> opened = null);
    }

    /** Ends waiting calls. */
    @Deactivate
    public void close() {
        parts.close();
        opened = null;
    }

    private StoredPins stored() {
        return current().pins;
    }

    private Opened current() {
        Datastore present = store.get();
        Opened last = opened;
        return last != null && last.store == present ? last : open(present);
    }

    private synchronized Opened open(Datastore present) {
        Opened last = opened;
        if (last == null || last.store != present) {
            TrashStore trash = new TrashStore(present, codec);
            last = new Opened(present, StoredPins.open(present, codec), trash);
            FormerJournal.moveTo(trash, present, codec, (batch, pin) -> stageUnpin(trash, batch, pin));
            opened = last;
        }
        return last;
    }

    private void stageUnpin(TrashStore trash, WriteBatch batch, Pin pin) {
        PinSizes known = sizes.now();
        trash.stageUnpin(
                batch,
                pin,
                clock.millis(),
                known == null ? -1 : known.size(pin.cid()).orElse(-1));
    }

    @Override
    public Optional<Pin> get(Cid cid) {
        return stored().get(cid);
    }

    @Override
    public boolean contains(Cid cid) {
        return stored().contains(cid);
    }

    @Override
    public Cursor<Pin> list(@Nullable Cid after) {
        return stored().list(after);
    }

    @Override
    public long size() {
        return stored().size();
    }

    @Override
    public Position end() {
        return stored().end();
    }

    @Override
    public Optional<Page> after(Position position, int limit) {
        return stored().after(position, limit);
    }

    @Override
    public Optional<Page> afterWithoutDerived(Position position, int limit) {
        return stored().afterWithoutDerived(position, limit);
    }

    @Override
    public void markStagedAsDerived() {
        stored().markStagedAsDerived();
    }

    @Override
    public Cursor<Group> groups(@Nullable Key after) {
        return stored().groups(after);
    }

    @Override
    public Cursor<Pin> pins(Key group, @Nullable Cid after) {
        return stored().pins(group, after);
    }

    @Override
    public Cursor<Pin> expiredBefore(Instant when) {
        return stored().expiredBefore(when);
    }

    @Override
    public Cursor<Pin> named(String name) {
        return withAliases(PinQuery.ALL.withName(name), null, () -> stored().named(name));
    }

    @Override
    public Cursor<Pin> find(PinQuery query, @Nullable Cid after) {
        return withAliases(query, after, () -> stored().find(query, after));
    }

    private Cursor<Pin> withAliases(PinQuery query, @Nullable Cid after, Supplier<Cursor<Pin>> byOwnName) {
        SortedPins.Request request = new SortedPins.Request(query, SearchText.ANY, PinOrder.BY_CID, FIRST_SORTED_BATCH);
        return aliases.search(stored(), request, after == null ? null : new PinOrder.Position(after, 0, ""), byOwnName);
    }

    @Override
    public Cursor<Pin> search(PinQuery query, SearchText text, PinOrder order, PinOrder.@Nullable Position after) {
        SortedPins.Request request = new SortedPins.Request(query, text, order, FIRST_SORTED_BATCH);
        return aliases.search(stored(), request, after, () -> stored().search(request, after, sizes::get));
    }

    @Override
    public Cursor<Cid> madeIn(long second) {
        return stored().madeIn(second);
    }

    @Override
    public void put(WriteBatch batch, Pin pin) {
        put(batch, pin, codec.encode(pin));
    }

    @Override
    public void put(WriteBatch batch, Pin pin, byte[] encoded) {
        Opened state = current();
        state.pins.put(batch, pin, encoded);
        state.trash.stagePin(batch, pin);
    }

    @Override
    public void remove(WriteBatch batch, Cid cid) {
        Opened state = current();
        Pin removed = state.pins.take(batch, cid);
        if (removed != null && state.trash.isOn()) {
            stageUnpin(state.trash, batch, removed);
        }
    }

    @Override
    public void removeWithoutEntry(WriteBatch batch, Cid cid) {
        stored().remove(batch, cid);
    }

    @Override
    public void clear(WriteBatch batch) {
        stored().clear(batch);
    }

    @Override
    public void written(WriteBatch batch) {
        written();
    }

    @Override
    public void written() {
        Opened state = current();
        state.pins.written();
        state.trash.endBatch(true);
    }

    @Override
    public void discarded(WriteBatch batch) {
        discarded();
    }

    @Override
    public void discarded() {
        Opened state = current();
        state.pins.discarded();
        state.trash.endBatch(false);
    }

    @Override
    public void recordRemovals(boolean on) {
        trash().switchTo(on);
    }

    @Override
    public boolean recordsRemovals() {
        return trash().isOn();
    }

    @Override
    public TrashStore trash() {
        return current().trash;
    }
}
