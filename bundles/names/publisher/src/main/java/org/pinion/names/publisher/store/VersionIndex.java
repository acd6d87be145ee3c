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
package org.pinion.names.publisher.store;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;

/**
 * The versions and attempts of all names as owners of pins, at one moment. A version has another ID than its attempt, so that the
 * expiry of the attempt is no evidence against a version whose record has not arrived. Immutable.
 */
public final class VersionIndex {
    /** The kind of owner for the names of the cluster. */
    public static final String NAME = OwnerMarks.UNLISTED_VERSIONS.kind();

    /** The kind of owner for followed names. */
    public static final String FOLLOW = "follow";

    private final Map<Cid, List<PinOwner>> owners = new HashMap<>();
    private final Map<Cid, Set<OwnerId>> recorded = new HashMap<>();

    VersionIndex(Collection<VersionHistory> histories) {
        histories.forEach(this::add);
    }

    private void add(VersionHistory history) {
        String name = history.name();
        String followed = "a version of the followed name " + name + "; \"follows rm " + name + "\" releases it";
        for (NameVersion version : history.keptVersions()) {
            own(
                    history,
                    version.cid(),
                    versionId(name, version.id()),
                    version.policy(),
                    history.isFollow()
                            ? followed
                            : "a kept version of the name " + name
                                    + "; it is released by newer versions, by \"publish --keep 1\", or by \"names rm "
                                    + name + "\"");
        }
        for (PublishAttempt attempt : history.unfinished()) {
            own(
                    history,
                    attempt.cid(),
                    attemptId(name, attempt.id()),
                    attempt.policy(),
                    history.isFollow()
                            ? followed
                            : "being published as " + name + "; it is released if that fails or is interrupted");
        }
        history.allVersions()
                .forEach(version -> recordedFor(version.cid())
                        .addAll(List.of(versionId(name, version.id()), attemptId(name, version.id()))));
        history.attempts().forEach(attempt -> recordedFor(attempt.cid()).add(attemptId(name, attempt.id())));
    }

    private Set<OwnerId> recordedFor(Cid cid) {
        return recorded.computeIfAbsent(cid, none -> new HashSet<>(Set.of(OwnerMarks.UNLISTED_VERSIONS)));
    }

    private void own(VersionHistory history, Cid cid, OwnerId id, VersionPolicy given, String protection) {
        VersionPolicy policy = history.isFollow() ? history.policy().orElse(given) : given;
        PinOptions terms = policy.pinOptions().name(history.name()).build();
        owners.computeIfAbsent(cid, none -> new ArrayList<>()).add(new PinOwner(id, history.name(), terms, protection));
    }

    public static OwnerId versionId(String name, String id) {
        return new OwnerId(name.startsWith("/") ? FOLLOW : NAME, name + "/" + id);
    }

    public static OwnerId attemptId(String name, String id) {
        return versionId(name, "attempt-" + id);
    }

    /** The name in an owner's ID; empty for {@link OwnerMarks#UNLISTED_VERSIONS}. */
    public static String nameOf(String id) {
        return id.substring(0, Math.max(0, id.lastIndexOf('/')));
    }

    /** The owners of both kinds. */
    public List<PinOwner> owners(Cid cid) {
        return owners.getOrDefault(cid, List.of());
    }

    /** Whether there is a record of an owner, and it no longer needs the CID. */
    public boolean hasEnded(Cid cid, OwnerId id) {
        return recorded.getOrDefault(cid, Set.of()).contains(id)
                && owners(cid).stream().noneMatch(owner -> owner.id().equals(id));
    }
}
