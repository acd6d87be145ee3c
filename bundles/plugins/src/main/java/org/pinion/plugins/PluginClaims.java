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

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.table.Commit;

/** Presents the revisions as claims of the operator. Their key is the plugin's name. Thread-safe; methods block. */
record PluginClaims(PluginStore store) implements ClaimRecords {
    static final String KIND = "plugin";

    private static final int KEPT_OBSOLETE = 8;
    private static final int PRUNED_AT_ONCE = 200;

    static PinOwner owner(PluginRevision revision) {
        return new PinOwner(
                new OwnerId(KIND, revision.id()),
                revision.label(),
                PinOptions.NONE.toBuilder().name("plugin " + revision.label()).build(),
                "a version of the plugin " + revision.name() + "; \"plugins rm " + revision.name() + "\" removes it");
    }

    /** A removal has no claim. A row has no times, and does not say why it was unpinned. */
    private static Stream<Claim> claimOf(PluginRevision revision) {
        return Stream.ofNullable(revision.release())
                .map(release -> new Claim(
                        owner(revision),
                        release.cid(),
                        Claim.Type.CONTENT,
                        revision.name(),
                        "",
                        revision.name(),
                        release.version(),
                        -1,
                        Instant.EPOCH,
                        revision.unpinned() ? new ClaimEnd(Instant.EPOCH, ClaimEnd.Reason.UNKNOWN) : null));
    }

    static Stream<Claim> liveOf(Stream<PluginRevision> revisions) {
        return revisions.flatMap(PluginClaims::claimOf).filter(Claim::isLive);
    }

    @Override
    public List<Source> sources() {
        return List.of(new Source(store.rows(), key -> Optional.of(key.split("/", 2)[0])));
    }

    @Override
    public Group read(String name) {
        PluginHistory history = store.history(name);
        List<Cid> released = history.revisions().stream()
                .flatMap(PluginClaims::claimOf)
                .filter(claim -> !claim.isLive())
                .map(Claim::cid)
                .toList();
        return new Group(
                liveOf(history.revisions().stream()).toList(),
                prunable(history).isEmpty() ? null : Instant.EPOCH,
                released);
    }

    private static List<PluginRevision> prunable(PluginHistory history) {
        List<PluginRevision> obsolete = history.obsolete();
        return obsolete.stream()
                .limit(Math.max(0, obsolete.size() - KEPT_OBSOLETE))
                .filter(one -> one.release() == null || one.unpinned())
                .limit(PRUNED_AT_ONCE)
                .toList();
    }

    @Override
    public boolean mayOwn(Cid cid) {
        return store.mayHave(cid);
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        return liveOf(store.revisionsOf(cid)).map(Claim::owner).toList();
    }

    private Stream<PluginRevision> revision(Cid cid, String id) {
        return store.revisionsOf(cid).filter(one -> one.id().equals(id));
    }

    @Override
    public Optional<Claim> find(Cid cid, String id) {
        return revision(cid, id).flatMap(PluginClaims::claimOf).findFirst();
    }

    @Override
    public Cursor<Claim> live(ClaimSelector selector) {
        return Cursor.of(liveOf(store.all()).filter(selector::matches).toList());
    }

    @Override
    public void end(Commit commit, Cid cid, String id, ClaimEnd end) {
        revision(cid, id).forEach(one -> commit.put(store.rows(), one.key(), one.asUnpinned()));
    }

    @Override
    public void prune(Commit commit, String name, Instant now, Instant oldestKept) {
        prunable(store.history(name)).forEach(one -> commit.delete(store.rows(), one.key()));
    }
}
