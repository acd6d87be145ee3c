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
package org.pinion.cluster.jobs;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.query.PeerNames.Member;
import org.pinion.toolkit.internal.ManagedJob;

/**
 * The one rule for who runs a shared job. Among the peers that offer it, those whose steps succeed come first, then those with free
 * space, then the job's preference, then the lowest ID. A failing or full peer therefore keeps a job only if no other can take it. Pure.
 */
final class JobElection {
    /** Follows a job's name in an offer while its steps keep failing, or the peer cannot write. */
    static final String FAILING = "!";

    private JobElection() {}

    /**
     * Ranks the peers for a job.
     *
     * @param writers the live members that may write, sorted by ID
     * @param offers what each announces; peers of IPFS Cluster have no entry
     */
    static List<List<PeerId>> rank(
            String job, ManagedJob.Sharing sharing, List<Member> writers, Map<PeerId, List<String>> offers) {
        Comparator<Member> fitness = Comparator.comparing(Member::full).thenComparing(sharing.preference());
        Predicate<Member> healthy =
                member -> offers.getOrDefault(member.peer(), List.of()).contains(job);
        SortedMap<Member, List<PeerId>> tiers = new TreeMap<>(
                Comparator.comparing((Member member) -> !healthy.test(member)).thenComparing(fitness));
        writers.stream()
                .filter(healthy.or(
                        member -> offers.getOrDefault(member.peer(), List.of()).contains(job + FAILING)))
                .sorted(Comparator.comparing(Member::peer))
                .forEach(member -> tiers.computeIfAbsent(member, first -> new ArrayList<>())
                        .add(member.peer()));
        return List.copyOf(tiers.values());
    }
}
