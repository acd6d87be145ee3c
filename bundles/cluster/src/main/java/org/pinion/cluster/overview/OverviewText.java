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
package org.pinion.cluster.overview;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.json.model.jobs.PeerJobs;
import org.pinion.json.model.overview.ClusterOverview.OverviewMember;
import org.pinion.json.model.overview.ClusterOverview.OverviewPins;
import org.pinion.json.model.overview.ClusterOverview.OverviewProblem;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.toolkit.text.ReportTexts;

/** Builds the screen of {@code overview}, section by section. For one thread. */
final class OverviewText {
    private static final int MAX_ITEMS = 8;

    private final List<String> lines = new ArrayList<>();

    OverviewText members(List<OverviewMember> members, int followers) {
        lines.add("Members: " + members.stream().filter(OverviewMember::online).count() + " of " + members.size()
                + " online" + (followers == 0 ? "" : "; followers and untrusted peers online: " + followers));
        ReportTexts.table(
                        List.of("NAME", "ID", "FILL", "STATE"),
                        members.stream()
                                .map(member -> List.of(
                                        member.peername(), member.peer().toString(), fill(member), state(member))))
                .forEach(line -> lines.add("  " + line));
        lines.add("");
        return this;
    }

    private static String fill(OverviewMember member) {
        Long used = member.used();
        Long capacity = member.capacity();
        return used == null || capacity == null || capacity == 0
                ? "-"
                : Math.round(100.0 * used / capacity) + "% of " + ReportTexts.size(capacity);
    }

    private static String state(OverviewMember member) {
        return (member.online() ? "online" : "offline")
                + (member.offlineSince() == null ? "" : " since " + member.offlineSince())
                + (member.state().equals("active") ? "" : ", " + member.state());
    }

    OverviewText space(@Nullable Long usableBytes, ClusterSettings settings) {
        int min = settings.replicationMin();
        int max = settings.replicationMax();
        String replication = max < 0
                ? "with a copy on every member"
                : "at replication factor " + (min == max ? "" : min + " to ") + max;
        lines.add("Usable space: " + (usableBytes == null ? "unknown" : ReportTexts.size(usableBytes)) + " "
                + replication);
        return this;
    }

    OverviewText pins(OverviewPins pins) {
        if (pins.underReplicated() == 0 && pins.error().isEmpty()) {
            lines.add("Pins: " + pins.total() + ", none short of copies");
            return this;
        }
        String found =
                pins.underReplicated() + " short of copies, " + pins.belowMinimum() + " of them below their minimum";
        lines.add("Pins: " + pins.total() + ", "
                + (pins.error().isEmpty()
                        ? found
                        : (pins.underReplicated() == 0 ? "copies unknown" : "at least " + found) + " (" + pins.error()
                                + ")"));
        lines.add("  ipfs-cluster-ctl pin ls --under-replicated lists those that are short");
        return this;
    }

    OverviewText publicBuckets(Map<String, String> buckets) {
        List<String> items = new ArrayList<>();
        buckets.forEach((name, access) -> items.add(name + ": anybody may " + access));
        return items.isEmpty() ? this : list("Public over S3", items, "buckets ls");
    }

    OverviewText jobs(List<PeerJobs> peers) {
        List<String> items = new ArrayList<>();
        for (PeerJobs peer : peers) {
            peer.jobs()
                    .forEach(job -> items.add(job.name() + " on " + peer.peername() + ": " + job.state()
                            + (job.progress().isEmpty() ? "" : ", " + job.progress())));
            if (peer.outcome().equals("failed")) {
                items.add("unknown on " + peer.peername() + ": " + peer.error());
            }
        }
        return list("Running jobs", items, "jobs");
    }

    OverviewText problems(List<OverviewProblem> problems) {
        return list(
                "Problems",
                problems.stream()
                        .map(problem -> problem.code() + " on " + problem.peername() + ": " + problem.text())
                        .toList(),
                "health cluster");
    }

    private OverviewText list(String title, List<String> items, String command) {
        lines.add("");
        lines.add(title + (items.isEmpty() ? ": none" : ":"));
        items.stream().limit(MAX_ITEMS).forEach(item -> lines.add("  " + item));
        if (items.size() > MAX_ITEMS) {
            lines.add("  ipfs-cluster-ctl " + command + " lists " + (items.size() - MAX_ITEMS) + " more");
        }
        return this;
    }

    /** Other peers choose their names and texts, which must not control the terminal. */
    @Override
    public String toString() {
        return lines.stream().map(line -> line.replaceAll("\\p{Cc}", " ")).collect(Collectors.joining("\n"));
    }
}
