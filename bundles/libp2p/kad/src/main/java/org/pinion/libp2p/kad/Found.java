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
package org.pinion.libp2p.kad;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.PeerAddresses;

/** Who has something, as far as searches have heard: each peer once, until there are enough. Belongs to the lane. */
final class Found {
    private final PeerId self;
    private final int most;
    private final Consumer<PeerAddresses> listener;
    private final CompletableFuture<Void> enough;
    private final Set<PeerId> known = new HashSet<>();

    /**
     * Nobody yet.
     *
     * @param most how many are enough
     * @param enough is completed then; who completes it before ends the search
     */
    Found(PeerId self, int most, Consumer<PeerAddresses> listener, CompletableFuture<Void> enough) {
        this.self = self;
        this.most = most;
        this.listener = listener;
        this.enough = enough;
    }

    void add(PeerAddresses provider) {
        if (enough.isDone() || provider.id().equals(self) || !known.add(provider.id())) {
            return;
        }
        listener.accept(provider);
        if (known.size() >= most) {
            enough.complete(null);
        }
    }

    /** Runs a task, on any thread, when enough were found or the caller has cancelled. */
    void whenEnough(Runnable task) {
        enough.whenComplete((none, cancelled) -> task.run());
    }
}
