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
package org.pinion.plugins;

import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;

/**
 * What this peer has done for one plugin. It is enough to undo an installation without the cluster.
 *
 * @param installed the last one that has succeeded here; null if there is none
 * @param trial the ID of a revision that has touched the peer and has not succeeded; otherwise empty
 * @param failure why that revision has failed; empty while it is being installed
 * @param isDirty whether the peer may differ from {@code installed}
 * @param assigned the sections that were added to service.json, and the keys that were set
 */
record PluginReceipt(
        @DocumentField(optional = true) @Nullable Installation installed,
        String trial,
        String failure,
        boolean isDirty,
        List<String> assigned) {
    static final PluginReceipt NONE = new PluginReceipt(null, "", "", false, List.of());

    record Installation(String revision, PeerId origin, PluginRelease release, PluginSettings settings) {}

    PluginReceipt trying(String revision) {
        return new PluginReceipt(installed, revision, "", true, assigned);
    }

    PluginReceipt assigning(Collection<String> names) {
        return new PluginReceipt(installed, trial, failure, isDirty, List.copyOf(names));
    }

    PluginReceipt succeeded(@Nullable Installation now) {
        return new PluginReceipt(now, "", "", false, assigned);
    }

    PluginReceipt failed(String reason, boolean isUndone) {
        return new PluginReceipt(installed, trial, reason, !isUndone, assigned);
    }

    /** Whether a change has begun and has no result, which outside of a turn means that it was interrupted. */
    boolean isUnderway() {
        return isDirty && failure.isEmpty();
    }

    boolean hasFailed(String revision) {
        return !failure.isEmpty() && trial.equals(revision);
    }
}
