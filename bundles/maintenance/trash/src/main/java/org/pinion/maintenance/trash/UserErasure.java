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

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.TrashProtocol;
import org.pinion.toolkit.internal.UserTrash;

/**
 * One {@code trash empty} within the trash of one user. Content that somebody else keeps or has in the trash stays, and the result does not
 * name it. For one thread; blocks.
 */
final class UserErasure {
    private final String user;
    private final ClusterTrash cluster;
    private final TrashedShards shards;
    private final Parts parts;
    private final Set<Cid> pending = new LinkedHashSet<>();
    private final Map<PeerId, TrashProtocol.Released> released = new HashMap<>();

    UserErasure(String user, TrashedShards shards, Parts parts) {
        this.user = user;
        this.shards = shards;
        cluster = shards.cluster();
        this.parts = parts;
    }

    /** Without a quota the trash refuses nothing, so nobody who has a user's token needs a way to destroy it. */
    static void checkAllowed(Caller caller, String user, Parts parts) {
        if (caller.role().includes(Role.ADMIN)) {
            return;
        }
        if (!user.equals(caller.user())) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "emptying the trash of others needs the role admin; leave out --user");
        }
        if (parts.of(ByteQuotas.class).get().allowance(caller.user()).isEmpty()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "only a user with a quota on bytes can empty their own trash, and " + caller.user()
                            + " has none; ask an administrator");
        }
    }

    /** Erases some targets, or all if there is none, and returns what each peer has released. */
    Map<PeerId, TrashProtocol.Released> erase(List<TrashSelection.Target> targets) {
        UserTrash trash = parts.of(UserTrash.class).get();
        if (targets.isEmpty()) {
            trash.erase(user, null, this::add);
        }
        targets.stream()
                .flatMap(target -> Stream.ofNullable(target.claims()))
                .forEach(claims -> trash.erase(user, claims, this::add));
        flush();
        return released;
    }

    private void add(Cid cid) {
        pending.add(cid);
        if (pending.size() >= ClusterTrash.PAGE) {
            flush();
        }
    }

    private void flush() {
        var unused = TrashErasure.unpin(pending, shards.state(), parts);
        List<Pin> pins = cluster.lookup(List.copyOf(pending)).values().stream()
                .map(TrashedPin::pin)
                .filter(pin -> OwnerMarks.of(pin).operators() == null)
                .toList();
        Set<Cid> cids = new LinkedHashSet<>();
        pins.forEach(pin -> cids.addAll(partsOf(pin)));
        if (!cids.isEmpty()) {
            // Other sharded content in the trash may have some of these shards.
            cluster.all(new TrashFilter(Long.MIN_VALUE, Long.MAX_VALUE, "", false))
                    .filter(other -> !pending.contains(other.pin().cid()))
                    .forEach(other -> partsOf(other.pin()).forEach(cids::remove));
        }
        pins.forEach(pin -> cids.add(pin.cid()));
        pending.clear();
        cluster.empty(List.copyOf(cids)).forEach((peer, some) -> released.merge(peer, some, ClusterTrash::sum));
    }

    private List<Cid> partsOf(Pin pin) {
        return pin.type() != PinType.META
                ? List.of()
                : shards.parts(pin).found().stream()
                        .map(part -> part.pin().cid())
                        .toList();
    }
}
