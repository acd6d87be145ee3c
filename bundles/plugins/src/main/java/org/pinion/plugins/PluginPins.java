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
package org.pinion.plugins;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.stored.PinStorage;

/** Makes each revision an owner of its file, until neither an installation nor a rollback needs it. Thread-safe; methods block. */
final class PluginPins implements OwnerSource {
    private static final String KIND = "plugin";
    private static final int KEPT_OBSOLETE = 8;
    private static final Duration TIMEOUT = Duration.ofMinutes(2);

    private final PluginStore store;
    private final Part<PinOwners> owners;
    private final Part<PinStorage> storage;

    PluginPins(PluginStore store, Parts parts) {
        this.store = store;
        owners = parts.of(PinOwners.class);
        storage = parts.of(PinStorage.class);
    }

    @Override
    public String kind() {
        return KIND;
    }

    @Override
    public boolean mayOwn(Cid cid) {
        return store.mayHave(cid);
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        return store.revisionsOf(cid)
                .filter(one -> !one.unpinned())
                .map(one -> new PinOwner(
                        new OwnerId(KIND, one.id()),
                        one.label(),
                        terms(one),
                        "a version of the plugin " + one.name() + "; \"plugins rm " + one.name() + "\" removes it"))
                .toList();
    }

    private static PinOptions terms(PluginRevision revision) {
        return PinOptions.NONE.toBuilder().name("plugin " + revision.label()).build();
    }

    @Override
    public boolean hasEnded(Cid cid, String id) {
        return store.revisionsOf(cid).anyMatch(one -> one.id().equals(id) && one.unpinned());
    }

    @Override
    public void end(Cid cid, List<String> ids) {
        // Every owner of this kind is protected, so no unpin ends one.
    }

    @Override
    public boolean restore(Cid cid, List<String> ids, @Nullable Instant now) {
        return owners(cid).stream().map(owner -> owner.id().id()).toList().containsAll(ids);
    }

    /** Writes the pin of a stored revision. {@code holders} have its blocks, if any are known. */
    void claim(PluginRevision revision, Cid file, List<PeerId> holders) {
        Pin content = Pin.of(file, terms(revision)).withAllocations(holders);
        Waits.await(
                owners.get()
                        .claim(new PinOwners.Claim(new OwnerId(KIND, revision.id()), content, List.of(), List.of())),
                TIMEOUT,
                "pinning " + revision.label());
    }

    /** Claims the file again, because the peer that accepted it may have stopped before it could. */
    void awaitStored(PluginRevision revision, Cid file) {
        claim(revision, file, List.of());
        Waits.awaitOrCancel(
                storage.get().whenStored(file, TIMEOUT), TIMEOUT.plusSeconds(10), "storing " + revision.label());
    }

    /** Releases the files of obsolete revisions, and deletes the oldest rows once their pins have followed. */
    void prune(PluginHistory history) {
        List<PluginRevision> obsolete = history.obsolete();
        for (int i = 0; i < obsolete.size(); i++) {
            PluginRevision revision = obsolete.get(i);
            PluginRelease release = revision.release();
            if (release != null && !revision.unpinned()) {
                store.put(revision.asUnpinned());
                Waits.await(owners.get().reconcile(release.cid()), TIMEOUT, "unpinning " + revision.label());
            } else if ((release == null || owners.get().review(release.cid())) && i < obsolete.size() - KEPT_OBSOLETE) {
                store.rows().delete(revision.key());
            }
        }
    }
}
