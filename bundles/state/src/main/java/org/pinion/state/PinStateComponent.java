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
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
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
import org.pinion.spi.state.internal.RemovedPins;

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
    private final AliasSearch aliases;
    private volatile @Nullable Opened opened;

    /** The pin set of a datastore. */
    private record Opened(Datastore store, StoredPins pins) {}

    /** Opens the pin set when it is used first. */
    @Activate
    public PinStateComponent(BundleContext context) {
        parts = new Parts(context);
        store = parts.of(Datastore.class);
        sizes = parts.of(PinSizes.class);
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
        Datastore present = store.get();
        Opened last = opened;
        return last != null && last.store == present ? last.pins : open(present);
    }

    private synchronized StoredPins open(Datastore present) {
        Opened last = opened;
        if (last == null || last.store != present) {
            last = new Opened(present, StoredPins.open(present, codec));
            opened = last;
        }
        return last.pins;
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
        stored().put(batch, pin);
    }

    @Override
    public void put(WriteBatch batch, Pin pin, byte[] encoded) {
        stored().put(batch, pin, encoded);
    }

    @Override
    public void remove(WriteBatch batch, Cid cid) {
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
        stored().written();
    }

    @Override
    public void discarded(WriteBatch batch) {
        discarded();
    }

    @Override
    public void discarded() {
        stored().discarded();
    }

    @Override
    public void recordRemovals(boolean on) {
        stored().journal().recordRemovals(on);
    }

    @Override
    public boolean recordsRemovals() {
        return stored().journal().recordsRemovals();
    }

    @Override
    public Optional<Pin> removedPin(Cid cid) {
        return stored().journal().removedPin(cid);
    }

    @Override
    public Cursor<Cid> removedCids() {
        return stored().journal().removedCids();
    }

    @Override
    public void forgetRemoval(WriteBatch batch, Cid cid) {
        stored().journal().forgetRemoval(batch, cid);
    }
}
