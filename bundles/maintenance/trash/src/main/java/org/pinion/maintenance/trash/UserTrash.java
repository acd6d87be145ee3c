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

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.PinState;
import org.pinion.toolkit.internal.UserUnpins;
import org.pinion.toolkit.internal.UserUnpins.Unpin;

/**
 * One user's own unpins within the longest retention of any peer. Their options and times come from the user's records, and only the
 * copies from the trash or the pin set, so an unpin is listed whether or not others still have the content.
 */
final class UserTrash implements TrashView {
    private static final Comparator<Unpin> OLDEST_FIRST = Comparator.comparingLong(Unpin::unpinnedMillis);

    private final String user;
    private final UserUnpins unpins;
    private final ClusterTrash cluster;
    private final PinState state;
    private final long retentionMillis;
    private final long sinceMillis;

    UserTrash(String user, Parts parts, ClusterTrash cluster, long nowMillis) {
        this.user = user;
        this.cluster = cluster;
        unpins = parts.of(UserUnpins.class).get();
        state = parts.of(PinState.class).get();
        long longest = cluster.members().stream()
                .map(cluster::retention)
                .mapToLong(Duration::toMillis)
                .max()
                .orElse(0);
        retentionMillis = Math.min(longest, UserUnpins.MAX_AGE.toMillis());
        sinceMillis = retentionMillis == 0 ? Long.MAX_VALUE : nowMillis - retentionMillis;
    }

    @Override
    public ClusterTrash.Page latest(TrashFilter filter, int limit) {
        Queue<Unpin> latest = new PriorityQueue<>(OLDEST_FIRST);
        matching(filter, null).forEach(unpin -> {
            latest.add(unpin);
            if (latest.size() > limit + 1) {
                latest.remove();
            }
        });
        List<Unpin> shown =
                latest.stream().sorted(OLDEST_FIRST.reversed()).limit(limit).toList();
        return new ClusterTrash.Page(withCopies(shown), latest.size() > limit, null);
    }

    @Override
    public ClusterTrash.Page page(TrashFilter filter, @Nullable Cid after) {
        List<Unpin> page = matching(filter, after).take(ClusterTrash.PAGE);
        boolean more = page.size() == ClusterTrash.PAGE;
        return new ClusterTrash.Page(
                withCopies(page), more, more ? page.get(page.size() - 1).pin().cid() : null);
    }

    private Cursor<Unpin> matching(TrashFilter filter, @Nullable Cid after) {
        return unpins.list(user, Math.max(sinceMillis, filter.sinceMillis()), after)
                .filter(unpin -> filter.matches(unpin.pin(), unpin.unpinnedMillis()));
    }

    @Override
    public Map<Cid, TrashedPin> lookup(List<Cid> cids) {
        List<Unpin> found = cids.stream()
                .distinct()
                .flatMap(cid -> unpins.get(user, cid).stream())
                .filter(unpin -> unpin.unpinnedMillis() >= sinceMillis)
                .toList();
        return withCopies(found).stream()
                .collect(Collectors.toMap(one -> one.pin().cid(), one -> one));
    }

    private List<TrashedPin> withCopies(List<Unpin> found) {
        Map<Cid, TrashedPin> trashed =
                cluster.lookup(found.stream().map(unpin -> unpin.pin().cid()).toList());
        return found.stream()
                .map(unpin -> withCopies(unpin, trashed.get(unpin.pin().cid())))
                .toList();
    }

    private TrashedPin withCopies(Unpin unpin, @Nullable TrashedPin trashed) {
        Pin own = unpin.pin();
        Pin shared = state.get(own.cid()).orElse(null);
        List<PeerId> holders = List.of();
        if (shared != null) {
            holders = holdersOf(shared);
        } else if (trashed != null) {
            shared = trashed.pin();
            holders = trashed.holders();
        }
        if (shared != null && shared.type() == PinType.META) {
            own = shared.withOptions(own.options());
        } else if (shared != null && shared.maxDepth() == 0 && own.maxDepth() != 0) {
            holders = List.of();
        }
        return new TrashedPin(
                own, unpin.unpinnedMillis(), unpin.unpinnedMillis() + retentionMillis, unpin.bytes(), holders);
    }

    /** The responding peers to which a pin of other owners is allocated. */
    private List<PeerId> holdersOf(Pin pinned) {
        return cluster.members().stream()
                .filter(peer -> pinned.type() != PinType.META
                        && !pinned.isRemote(peer)
                        && cluster.error(peer).isEmpty())
                .toList();
    }

    boolean isPinned(Cid cid) {
        return unpins.isPinned(user, cid);
    }

    /** Restores only the user's own requests, whoever else had the content. */
    void restore(Pin pin, List<PeerId> holders, List<Pin> parts) {
        unpins.restore(user, pin.withAllocations(holders), parts);
    }
}
