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

import java.time.Duration;
import java.util.List;
import org.pinion.json.model.plugins.PluginStatus;
import org.pinion.toolkit.query.Query;

/** The queries of this bundle. A request to install names a revision of the receiver's own records, and carries no content. */
final class PluginProtocol {
    static final Query<Apply, Applied> APPLY =
            new Query<>("plugins.apply", Apply.class, Applied.class, Duration.ofMinutes(10));
    static final Query<Query.Empty, Report> REPORT =
            new Query<>("plugins.report", Query.Empty.class, Report.class, Duration.ofSeconds(10));

    private PluginProtocol() {}

    /** An empty {@code revision} stands for a plugin of which none has succeeded. */
    record Apply(String name, String revision) {}

    enum Result {
        /** The peer has the revision, and has changed for it. */
        CHANGED,
        /** The peer had it already. */
        UNCHANGED,
        /** The peer does not take part, or is not selected. */
        EXCLUDED,
        /** The peer has changed nothing, and may succeed later. */
        DEFERRED,
        FAILED
    }

    record Applied(Result result, String message) {}

    record Report(List<PluginStatus> plugins) {}
}
