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
package org.pinion.client.catalogue;

import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.users.CallerIdentity;
import org.pinion.spi.Pin;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.state.PinQuery;

/**
 * The pins that had the name of an add before it. The user is told about them, or {@code --replace} unpins them if the peer keeps no
 * versions, as those of IPFS Cluster do not.
 */
final class EarlierPins {
    private static final int MAX_PINS = 10_000;

    /** The size of an empty file as a dag-pb node. An empty folder is smaller. */
    private static final int EMPTY_NODE_BYTES = 6;

    private final CommandRun call;
    private final String name;
    private final boolean unpins;

    /** Null for a peer without users, such as one of IPFS Cluster. */
    private @Nullable CallerIdentity caller;

    private List<Pin> pins = List.of();

    /** Lists the pins to replace before the upload, so that none is removed which was made meanwhile. */
    EarlierPins(CommandRun call, AddParams params, boolean unpins) {
        this.unpins = unpins;
        this.call = call;
        name = params.noPin() ? "" : params.pin().name();
        if (unpins) {
            caller = identify();
            if (caller != null && List.of("read", "add").contains(caller.role())) {
                throw call.failed(
                        "",
                        "the role " + caller.role()
                                + " cannot unpin, so nothing was added; --replace needs the role own");
            }
            pins = named();
        }
    }

    private @Nullable CallerIdentity identify() {
        try {
            return call.client().whoAmI();
        } catch (ApiException e) {
            if (e.code() != 501) {
                throw e;
            }
            return null;
        }
    }

    /** IPFS Cluster ignores the condition. */
    private List<Pin> named() {
        PinQuery query = PinQuery.ALL.withName(name);
        return call.client().allocations(query).filter(query::matches).take(MAX_PINS);
    }

    /** Call it once the root is in the pin set. */
    void succeededBy(Cid root, long bytes) {
        if (unpins) {
            boolean isEmpty = bytes <= (root.codec() == Cid.DAG_PB ? EMPTY_NODE_BYTES : 0);
            if (isEmpty
                    && !call.flag("allow-empty")
                    && pins.stream().anyMatch(old -> !old.cid().equals(root))) {
                throw call.failed(
                        "",
                        "the new content " + root + " is empty, so the earlier pins of \"" + name
                                + "\" stay; check its source, or pass --allow-empty");
            }
            replace(root);
        } else if (!name.isEmpty()) {
            warn(root);
        }
    }

    private void warn(Cid root) {
        List<Pin> others;
        try {
            // IPFS Cluster would send its whole pin set.
            others = identify() == null ? List.of() : namesakes(root);
        } catch (ApiException theAddHasSucceeded) {
            return;
        }
        if (!others.isEmpty()) {
            call.note("warning: the name \"" + name + "\" is also that of "
                    + others.get(0).cid() + (others.size() > 1 ? " and " + (others.size() - 1) + " more" : "")
                    + (call.flag("replace")
                            ? ", which is no version of it; \"pin rm CID\" unpins that"
                            : "; add with --replace to keep only the latest content under a name"));
        }
    }

    private List<Pin> namesakes(Cid root) {
        Set<Cid> expected = new HashSet<>(Set.of(root));
        if (call.flag("replace")) {
            call.client().versions().history(name).stream()
                    .filter(version -> !version.state().equals("released"))
                    .forEach(version -> expected.add(version.cid()));
        }
        return named().stream().filter(pin -> !expected.contains(pin.cid())).toList();
    }

    private void replace(Cid root) {
        StatusWait.untilStored(call, root);
        for (Pin pin : named()) {
            boolean isEarlier = pins.stream()
                    .anyMatch(old -> old.cid().equals(pin.cid()) && Objects.equals(old.timestamp(), pin.timestamp()));
            if (!isEarlier || pin.cid().equals(root)) {
                continue;
            }
            if (isShared(pin)) {
                call.note("warning: " + pin.cid()
                        + " stays pinned, because it has other owners; \"pin owners\" lists them");
            } else {
                call.client().unpin("/" + pin.cid());
                call.note("unpinned the earlier " + pin.cid());
            }
        }
    }

    /** The unpin of a manager would end the claims of all owners. */
    private boolean isShared(Pin pin) {
        CallerIdentity self = caller;
        return self != null
                && self.seesAllPins()
                && !call.client()
                        .owners()
                        .list(pin.cid())
                        .filter(owner -> !(owner.kind().equals("request")
                                && self.kind().equals("user")
                                && owner.owner().equals(self.user())))
                        .filter(owner ->
                                !owner.kind().equals("operator") || self.role().equals("own"))
                        .take(1)
                        .isEmpty();
    }
}
