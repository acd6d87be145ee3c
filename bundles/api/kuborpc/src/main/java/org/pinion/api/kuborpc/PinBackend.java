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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** Where the commands of administrators keep their pins, as the key {@code cluster_pins} says. Thread-safe; methods block. */
interface PinBackend {
    /** Begins the first half of a pin, which makes the content complete and durable on the node. Cancelling the result cancels it. */
    CompletableFuture<Void> store(Pin pin, KuboCall call);

    /** Completes a pin whose content is stored, and sets its name. */
    void commit(Pin pin, KuboCall call);

    /** Pins recursively. Without a name, an existing pin keeps its own. */
    default void pin(Cid root, String name, KuboCall call) {
        Pin pin = Pin.of(
                root,
                PinOptions.builder()
                        .name(name.isEmpty() ? name(root, call) : name)
                        .build());
        CompletableFuture<Void> storing = store(pin, call);
        try {
            EmbeddedNode.await(storing, call.deadline());
        } finally {
            storing.cancel(false);
        }
        commit(pin, call);
    }

    void unpin(Cid root, KuboCall call);

    /** How a CID is pinned. A damaged pin counts, so that it can be removed and is not replaced by mistake. */
    IpfsPinStatus recorded(Cid root, KuboCall call);

    /** Whether {@link #list} includes a CID. */
    boolean isListed(Cid root, IpfsPinStatus kind, KuboCall call);

    void list(IpfsPinStatus kind, KuboCall call, RootVisitor visitor) throws IOException;

    /** Empty if the CID has no pin, or its pin no name. */
    String name(Cid root, KuboCall call);

    /** Receives the roots of pins. */
    interface RootVisitor {
        void visit(Cid root) throws IOException;

        /** Also closes the cursor. */
        default void visitAll(Cursor<Cid> roots) throws IOException {
            try (roots) {
                for (Cid root = roots.next(); root != null; root = roots.next()) {
                    visit(root);
                }
            }
        }
    }
}
