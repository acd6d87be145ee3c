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
package org.pinion.spi.consensus;

import java.util.List;
import org.pinion.ipld.multiformats.PeerId;

/**
 * What {@link org.pinion.spi.consensus.internal.History#compact} does, or would do.
 *
 * @param changes groups of changes that go
 * @param marks marks of removed pins that go
 * @param bytes about what they take in the datastore, before it packs them
 * @param needs who may need them
 */
public record HistoryReport(long changes, long marks, long bytes, List<Need> needs) {
    /** Copies the list. */
    public HistoryReport {
        needs = List.copyOf(needs);
    }

    /**
     * A peer that may need the history.
     *
     * @param peer its id
     * @param reason why, for people
     */
    public record Need(PeerId peer, String reason) {}
}
