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
package org.pinion.cluster.common;

import static org.osgi.service.component.annotations.ReferenceCardinality.MULTIPLE;
import static org.osgi.service.component.annotations.ReferencePolicy.DYNAMIC;
import static org.osgi.service.component.annotations.ReferencePolicyOption.GREEDY;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.Alert;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.Reach;
import org.pinion.spi.health.internal.ReachSource;
import org.pinion.spi.monitor.internal.AlertListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The registry of this peer's problem sources, reachability sources and alert listeners. Any thread. */
@Component(name = "org.pinion.cluster.ProblemSources", service = ProblemSources.class)
public final class ProblemSources {
    /** The name under which the reachability of the cluster host is reported. */
    public static final String CLUSTER_NETWORK = "cluster";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final List<ProblemSource> sources = new CopyOnWriteArrayList<>();
    private final List<ReachSource> hosts = new CopyOnWriteArrayList<>();
    private final Set<ProblemSource> failed = ConcurrentHashMap.newKeySet();
    private final List<AlertListener> listeners = new CopyOnWriteArrayList<>();

    /** Creates an empty registry. */
    @Activate
    public ProblemSources() {}

    @Reference(policy = DYNAMIC, policyOption = GREEDY, cardinality = MULTIPLE, unbind = "unsetSource")
    public void setSource(ProblemSource added) {
        sources.add(added);
    }

    public void unsetSource(ProblemSource removed) {
        sources.remove(removed);
        failed.remove(removed);
    }

    @Reference(policy = DYNAMIC, policyOption = GREEDY, cardinality = MULTIPLE, unbind = "unsetHost")
    public void setHost(ReachSource added) {
        hosts.add(added);
    }

    void unsetHost(ReachSource removed) {
        hosts.remove(removed);
    }

    @Reference(policy = DYNAMIC, policyOption = GREEDY, cardinality = MULTIPLE, unbind = "unsetListener")
    public void setListener(AlertListener added) {
        listeners.add(added);
    }

    void unsetListener(AlertListener removed) {
        listeners.remove(removed);
    }

    /** The current problems, oldest first. */
    public List<Problem> all() {
        List<Problem> all = new ArrayList<>();
        for (ProblemSource source : sources) {
            try {
                all.addAll(source.problems());
            } catch (RuntimeException e) {
                String name = source.getClass().getName();
                if (failed.add(source)) {
                    LOG.warn("problem source {} failed; further failures are not logged: {}", name, e.toString());
                }
            }
        }
        if (all.size() > 1) {
            ProblemCauses.reduce(all);
        }
        all.sort(Comparator.comparing(Problem::since));
        return all;
    }

    /** The current problems by code. Problems with the same code are merged and keep the earliest start. */
    public SortedMap<String, Problem> byCode() {
        SortedMap<String, Problem> byCode = new TreeMap<>();
        all().forEach(problem -> byCode.merge(
                problem.code(),
                problem,
                (one, other) -> one.text().contains(other.text())
                        ? one
                        : new Problem(one.code(), one.text() + "; " + other.text(), one.since())));
        return byCode;
    }

    /** The reachability of this peer on each of its networks. */
    public SortedMap<String, Reach> reach() {
        SortedMap<String, Reach> all = new TreeMap<>();
        hosts.forEach(host -> all.put(host.network(), host.reach()));
        return all;
    }

    /** One line on the reachability of the cluster host; empty if it is unknown. */
    public String reachability() {
        return reach().getOrDefault(CLUSTER_NETWORK, Reach.UNKNOWN).text();
    }

    /** The problems to announce to the other members: all but those that every member detects by itself. */
    public SortedMap<String, Problem> forPings() {
        SortedMap<String, Problem> all = byCode();
        all.remove(ProblemCodes.ALLOCATION_IMPOSSIBLE);
        all.remove(ProblemCodes.CLOCKS_APART);
        all.remove(ProblemCodes.TOO_FEW_COPIES);
        all.remove(ProblemCodes.CLUSTER_DIFFERS);
        return all;
    }

    public void notifyListeners(Alert alert) {
        for (AlertListener listener : listeners) {
            try {
                listener.alert(alert);
            } catch (RuntimeException e) {
                LOG.error(
                        "a listener failed on the alert for {}", alert.metric().name(), e);
            }
        }
    }
}
