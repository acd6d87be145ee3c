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
package org.pinion.cluster.privacy;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;

/**
 * Decides which privacy marks a peer keeps and shares. Pure.
 *
 * @param configured what the peer's settings ask for
 * @param recorded the marks in its records
 * @spec bundles/cluster/README.md "Privacy marks"
 */
record MarkRules(Privacy configured, PrivacyMarks recorded) {
    /** The peer's marks after it has adopted those of the records and of its disks, and has dropped the released ones. */
    PrivacyMarks next(PrivacyMarks own, Set<String> onDisks) {
        PrivacyMarks all = own.adopting(recorded.live()).adopting(onDisks);
        return all.releasing(all.live().stream()
                .filter(mark -> recorded.released().contains(mark) && !isNeeded(mark, all))
                .collect(Collectors.toSet()));
    }

    /** A peer whose settings still ask for a released mark keeps it. It would otherwise make a new one, and so undo the release. */
    private boolean isNeeded(String mark, PrivacyMarks all) {
        Privacy required = PrivacyMarks.requiredBy(mark);
        return (required.isPrivate() ? configured.isPrivate() : required.swarm().equals(configured.swarm()))
                && all.live().stream()
                        .filter(other -> !recorded.released().contains(other))
                        .map(PrivacyMarks::requiredBy)
                        .noneMatch(required::equals);
    }

    /** The marks of the records that apply. A restore loses the rows of releases, which the peer's own marks remember. */
    PrivacyMarks shared(PrivacyMarks own) {
        return recorded.releasing(own.released());
    }

    /** The peer's marks that the records lack. A second swarm key is not among them, because it is this peer's fault. */
    List<String> unshared(PrivacyMarks own) {
        String swarm = swarmOf(shared(own));
        return own.live().stream()
                .filter(mark ->
                        !recorded.live().contains(mark) && !recorded.released().contains(mark))
                .filter(mark -> {
                    String required = PrivacyMarks.requiredBy(mark).swarm();
                    return required.isEmpty() || swarm.isEmpty() || required.equals(swarm);
                })
                .toList();
    }

    /** What the cluster requires of its members: that they are private, that they have a swarm key, or both. */
    Privacy ofCluster(PrivacyMarks own) {
        PrivacyMarks shared = shared(own);
        return new Privacy(shared.required().isPrivate(), swarmOf(shared));
    }

    /** Empty if no mark has a swarm key. Two members can record different keys at once, and all peers then choose the same. */
    private static String swarmOf(PrivacyMarks marks) {
        return marks.live().stream()
                .map(mark -> PrivacyMarks.requiredBy(mark).swarm())
                .filter(swarm -> !swarm.isEmpty())
                .findFirst()
                .orElse("");
    }

    /** The marks that an administrator's command releases: all that this peer knows, except those of its own swarm key. */
    List<String> releasable(PrivacyMarks own) {
        return own.and(recorded).live().stream()
                .filter(mark -> !recorded.released().contains(mark))
                .filter(mark -> !PrivacyMarks.requiredBy(mark).equals(Privacy.ofSwarm(configured.swarm())))
                .toList();
    }
}
