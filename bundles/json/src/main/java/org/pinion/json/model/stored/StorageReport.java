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
package org.pinion.json.model.stored;

import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The copies of a pin on the peers that count. */
public record StorageReport(
        Cid cid,

        @DocumentField("Whether the pin has its minimum of complete, fsynced copies")
        boolean stored,

        @DocumentField("Whether the minimum cannot be reached without a peer that has failed")
        boolean failed,

        int complete,
        int required,

        @DocumentField("The peers that count and lack their copy")
        List<AwaitedCopy> missing,

        @DocumentField("The names of the members that get a copy when they return")
        List<String> offline,

        @DocumentField("All of this for people") String message)
        implements Document {
    /** A peer that lacks its copy, and why. */
    public record AwaitedCopy(PeerId peer, String name, String reason, boolean failed) {}
}
