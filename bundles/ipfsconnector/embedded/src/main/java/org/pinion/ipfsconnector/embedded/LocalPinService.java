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
package org.pinion.ipfsconnector.embedded;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pinion.common.Cursors;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.LocalPins;

/** The node's {@link LocalPins}. Thread-safe. */
final class LocalPinService implements LocalPins {
    private final CurrentRepo repos;
    private final Function<Pin, CompletableFuture<Void>> pinner;

    LocalPinService(CurrentRepo repos, Function<Pin, CompletableFuture<Void>> pinner) {
        this.repos = repos;
        this.pinner = pinner;
    }

    @Override
    public CompletableFuture<Void> pin(Pin pin) {
        return pinner.apply(pin);
    }

    @Override
    public Optional<Pin> get(Cid root) {
        return Optional.ofNullable(repos.get().pins().localDepth(root))
                .map(depth -> Pin.of(
                        root, PinOptions.builder().mode(PinMode.ofDepth(depth)).build()));
    }

    @Override
    public Cursor<Pin> list() {
        return Cursors.present(repos.get().pins().localRoots(), this::get);
    }

    @Override
    public void handOver(Cid root) {
        repos.get().pins().unmarkLocal(root);
    }
}
