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
package org.pinion.itests.bench;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.pinion.itests.testkit.TestPeer;

/** Measures the {@link Cost} of work on all peers of a cluster, including the background work that follows it. */
final class CostMeter {
    private static final Duration WINDOW = Duration.ofSeconds(3);

    /** A paced scan on a busy machine gets little CPU time, so the bytes read have a limit too. Both are for one peer and window. */
    private static final double QUIET_CPU_SECONDS = 0.1;

    private static final long QUIET_READ_BYTES = 200_000;
    private static final int LISTED_JOBS = 5;

    private final ScaleCluster cluster;
    private final Table table;

    CostMeter(ScaleCluster cluster, Table table) {
        this.cluster = cluster;
        this.table = table;
    }

    /** Runs the work, and prints its cost once {@code atLeast} has passed and the peers are quiet. */
    Cost measure(String what, Duration atLeast, Bench.Work work) throws Exception {
        Map<String, Double> jobs = jobSeconds();
        Cost before = traffic().plus(processes());
        long start = System.nanoTime();
        work.run();
        awaitQuiet(atLeast.minusNanos(System.nanoTime() - start));
        return report(what, before, jobs);
    }

    /** Starts the stopped peers, and prints their cost until they are quiet. */
    Cost measureStart(String what) throws Exception {
        cluster.start();
        awaitQuiet(ScaleOptions.RESTART);
        return report(what, Cost.NONE, Map.of());
    }

    /** Waits without sending any request. */
    void awaitQuiet(Duration atLeast) throws IOException, InterruptedException {
        TimeUnit.NANOSECONDS.sleep(atLeast.minus(WINDOW).toNanos());
        int peers = cluster.peers().size();
        long deadline = System.nanoTime() + ScaleOptions.QUIET_LIMIT.toNanos();
        do {
            Cost before = processes();
            Thread.sleep(WINDOW.toMillis());
            Cost used = processes().since(before);
            if (used.cpuSeconds() < peers * QUIET_CPU_SECONDS && used.readBytes() < peers * QUIET_READ_BYTES) {
                return;
            }
        } while (System.nanoTime() - deadline < 0);
        table.row("WARNING: the peers were still busy after", "s", (double) ScaleOptions.QUIET_LIMIT.toSeconds());
    }

    /** The cost since the peers started, without the bytes sent. */
    Cost processes() throws IOException {
        Cost sum = Cost.NONE;
        for (TestPeer peer : cluster.peers()) {
            sum = sum.plus(Cost.ofProcess(peer.pid()));
        }
        return sum;
    }

    private Cost traffic() throws IOException {
        long sent = 0;
        for (TestPeer peer : cluster.peers()) {
            for (JsonNode protocol : ScaleCluster.json(peer, "/health/bandwidth")) {
                sent += protocol.required("total_out").asLong();
            }
        }
        return new Cost(0, 0, 0, sent);
    }

    private Cost report(String what, Cost before, Map<String, Double> jobsBefore) throws IOException {
        Cost cost = processes().plus(traffic()).since(before);
        cost.print(table, what);
        Map<String, Double> jobs = jobSeconds();
        jobs.replaceAll((name, seconds) -> seconds - jobsBefore.getOrDefault(name, 0.0));
        System.err.println(jobs.entrySet().stream()
                .sorted(Map.Entry.<String, Double>comparingByValue().reversed())
                .limit(LISTED_JOBS)
                .map(job -> job.getKey() + " " + Table.number(job.getValue()) + " s")
                .collect(Collectors.joining(", ", "      busiest jobs: ", "")));
        return cost;
    }

    private Map<String, Double> jobSeconds() throws IOException {
        Map<String, Double> seconds = new HashMap<>();
        for (JsonNode peer :
                ScaleCluster.json(cluster.peer(0), "/jobs?all=true").path("peers")) {
            for (JsonNode job : peer.path("jobs")) {
                seconds.merge(
                        job.path("name").asText(), job.path("busy_seconds").asDouble(), Double::sum);
            }
        }
        return seconds;
    }
}
