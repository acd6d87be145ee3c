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

/** How many versions of a published or followed name stay pinned, and with how many copies. Immutable. */
public final class VersionRetention {
    /** Keeps the name's values; a new name gets the cluster's defaults. */
    public static final VersionRetention UNCHANGED = new VersionRetention(QueryString.EMPTY);

    final QueryString query;

    private VersionRetention(QueryString query) {
        this.query = query;
    }

    /** How many versions stay pinned, including the live one. */
    public VersionRetention withKeep(int versions) {
        return new VersionRetention(query.with("keep", versions));
    }

    /** The copies that a version needs before it goes live, and the most that it gets; -1 means every peer. */
    public VersionRetention withReplication(int min, int max) {
        return new VersionRetention(query.with("replication-min", min).with("replication-max", max));
    }
}
