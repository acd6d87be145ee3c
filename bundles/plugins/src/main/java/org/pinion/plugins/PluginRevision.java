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

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * One change of a plugin. The peer that accepts the change writes this row once, and afterwards only the coordinator does.
 *
 * @param id sorts the revisions of a plugin
 * @param release null for a removal
 * @param origin the peer that has accepted it
 * @param user who has asked for it
 * @param unpinned whether it has ended as an owner of its file
 */
record PluginRevision(
        String name,
        String id,
        @DocumentField(optional = true) @Nullable PluginRelease release,
        PeerId origin,
        String user,
        Rollout rollout,
        boolean unpinned) {
    /** A name is part of the names of files. */
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9._-]{0,63}");

    private static final Pattern ID = Pattern.compile("[0-9]{8}-[0-9a-f]{8}");

    PluginRevision {
        if (!NAME.matcher(name).matches() || !ID.matcher(id).matches()) {
            throw new IllegalArgumentException("the name or ID of a plugin's revision is malformed");
        }
    }

    /** Returns the name, or throws {@code BAD_REQUEST}. */
    static String checkName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "\"" + name
                            + "\" is not a plugin's name, which has up to 64 lower-case letters, digits, dots, dashes and underscores; give a new plugin one with --name");
        }
        return name;
    }

    String key() {
        return name + "/" + id;
    }

    int number() {
        return Integer.parseInt(id.substring(0, id.indexOf('-')));
    }

    boolean is(Rollout.Phase phase) {
        return rollout.phase() == phase;
    }

    boolean isFinished() {
        return is(Rollout.Phase.DONE) || is(Rollout.Phase.FAILED);
    }

    String label() {
        return release == null ? "the removal of " + name : name + " " + release.version();
    }

    PluginRevision with(Rollout next) {
        return new PluginRevision(name, id, release, origin, user, next, unpinned);
    }

    PluginRevision withSettings(String sealed) {
        PluginRelease changed = release == null
                ? null
                : new PluginRelease(release.cid(), release.extension(), release.version(), sealed, release.tags());
        return new PluginRevision(name, id, changed, origin, user, rollout, unpinned);
    }

    PluginRevision asUnpinned() {
        return new PluginRevision(name, id, release, origin, user, rollout, true).withSettings("");
    }
}
