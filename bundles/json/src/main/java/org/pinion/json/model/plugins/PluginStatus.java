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
package org.pinion.json.model.plugins;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** One plugin on one peer. */
public record PluginStatus(
        String name,
        PeerId peer,
        String peername,

        @DocumentField("The version that the peer has installed; empty if it has none")
        String version,

        @DocumentField(value = "The file of that version", optional = true) @Nullable
        Cid cid,

        @DocumentField("One of active, installing, pending, failed, excluded and unknown")
        String state,

        @DocumentField("The reason for the state, if it needs one")
        String reason,

        @DocumentField("The symbolic names and versions of its bundles")
        List<String> bundles)
        implements Document {}
