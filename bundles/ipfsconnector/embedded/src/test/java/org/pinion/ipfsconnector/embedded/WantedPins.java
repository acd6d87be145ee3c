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

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.pintracker.PinTracker;

/** Stands for the pin tracker and the pin set: the pins that the cluster wants and that the node has not pinned. */
final class WantedPins {
    final List<Pin> pins = new CopyOnWriteArrayList<>();

    volatile TrackerStatus status = TrackerStatus.PIN_QUEUED;

    /** Registers both services. */
    void serve(TestNode node) {
        node.services.put(PinTracker.class, service(PinTracker.class, (name, argument) -> switch (name) {
            case "statusAll" ->
                Cursor.of(pins.stream()
                        .filter(pin -> ((StatusFilter) argument).matches(status))
                        .map(pin -> PinInfo.of(
                                pin,
                                node.ipfs.nodeId(),
                                new PeerPinStatus("", null, List.of(), status, null, "", 0, false)))
                        .toList());
            case "recoverAll" -> Cursor.of(List.of());
            default -> CompletableFuture.completedFuture(null);
        }));
        node.services.put(
                Pinset.class,
                service(
                        Pinset.class,
                        (name, cid) -> pins.stream()
                                .filter(pin -> pin.cid().equals(cid))
                                .findAny()));
    }

    private static <T> T service(Class<T> type, BiFunction<String, Object, Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> answer.apply(method.getName(), arguments == null ? null : arguments[0])));
    }
}
