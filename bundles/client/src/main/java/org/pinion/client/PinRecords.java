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
package org.pinion.client;

import java.io.IOException;
import java.util.HashMap;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.capacity.FetchProgress;
import org.pinion.spi.capacity.PinSize;
import org.pinion.spi.capacity.Sized;

/** Reads pins, statuses and what was added. */
final class PinRecords {
    private PinRecords() {}

    static Pin pin(JsonIn in) throws IOException {
        return in.pin(null);
    }

    /** The fields that a response has only if sizes were requested. */
    private static final class SizeFields {
        private final Map<PeerId, Long> fetched = new HashMap<>();
        private final Map<PeerId, Long> totals = new HashMap<>();
        private long bytes = -1;
        private boolean estimated;

        void read(JsonIn in, String field) throws IOException {
            switch (field) {
                case "size" -> bytes = in.isNull() ? -1 : in.number();
                case "size_estimated" -> estimated = in.bool();
                case "fetched_bytes" -> fetched.put(PeerId.parse(in.parentKey()), in.number());
                case "total_bytes" -> totals.put(PeerId.parse(in.parentKey()), in.number());
                default -> {}
            }
        }

        <T> Sized<T> with(T item) {
            Map<PeerId, FetchProgress> progress = new HashMap<>();
            fetched.forEach(
                    (peer, soFar) -> progress.put(peer, new FetchProgress(soFar, totals.getOrDefault(peer, 0L))));
            return new Sized<>(item, bytes < 0 ? null : new PinSize(bytes, estimated), progress);
        }
    }

    static Sized<Pin> sizedPin(JsonIn in) throws IOException {
        SizeFields size = new SizeFields();
        return size.with(in.pin(field -> size.read(in, field)));
    }

    static Sized<GlobalPinInfo> sizedStatus(JsonIn in) throws IOException {
        SizeFields size = new SizeFields();
        return size.with(in.read(GlobalPinInfo.class, field -> size.read(in, field)));
    }

    static GlobalPinInfo status(JsonIn in) throws IOException {
        return in.read(GlobalPinInfo.class);
    }

    static AddOutput.Added added(JsonIn in) throws IOException {
        return in.read(AddOutput.Added.class);
    }
}
