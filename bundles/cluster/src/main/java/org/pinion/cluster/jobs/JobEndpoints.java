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

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.jobs.JobListing;
import org.pinion.json.model.jobs.JobState;
import org.pinion.json.model.jobs.PeerJobs;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.ManagedJob;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;
import org.pinion.toolkit.text.ReportTexts;

/** The routes and commands {@code jobs}, {@code jobs pause} and {@code jobs resume}. */
final class JobEndpoints implements EndpointProvider {
    private static final String TAG = "jobs";
    private static final Duration LONGEST_PAUSE = Duration.ofDays(30);
    private static final Query<Query.Empty, States> LIST =
            new Query<>("jobs.list", Query.Empty.class, States.class, Duration.ofSeconds(5));

    private final InstantSource clock;
    private final Part<PeerNames> names;
    private final Queries queries;
    private final JobPauses pauses;

    private record States(List<JobState> jobs) {}

    JobEndpoints(LocalPeer peer, List<ManagedJob> jobs, JobPauses pauses) {
        clock = peer.executors().clock();
        names = peer.part(PeerNames.class);
        queries = new Queries(peer.parts());
        this.pauses = pauses;
        queries.answer(
                LIST,
                (caller, request) -> new States(jobs.stream()
                        .map(ManagedJob::state)
                        .sorted(Comparator.comparing(JobState::name))
                        .toList()));
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<JobEndpoints>> declarations() {
        Parameter job = Parameter.path("job", ApiSchema.STRING.with("format", "job"), "The name of a job");
        return List.of(
                Endpoint.get("JobList", "/jobs", "Lists the background jobs with their peers, progress and last errors")
                        .tag(TAG)
                        .parameters(
                                Parameter.query("peer", ApiSchema.PEER, "Only the peer with this name or ID"),
                                Parameter.query(
                                        "all",
                                        ApiSchema.BOOLEAN,
                                        "Also print the jobs that are idle or left to another peer"))
                        .response(Documents.json(JobListing.class))
                        .command(EndpointCommand.of("jobs ls")
                                .alias("jobs")
                                .example("{}", "shows what the cluster is working on")
                                .example("{} --all --peer peer1", "lists every job of one peer")
                                .shownAs("{message}"))
                        .jsonOf(JobEndpoints::list),
                Endpoint.post("JobPause", "/jobs/{job}/pause", "Pauses a job on all peers for some time")
                        .tag(TAG)
                        .parameters(
                                job,
                                Parameter.query("for", ApiSchema.STRING.with("default", "24h"), "How long, up to 720h"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("jobs pause", "job")
                                .example("{} --for 2h pins.backup", "suspends the backups for two hours")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> new CommandResult(call.text("job") + " is paused until "
                                + self.pauses.pause(call.text("job"), duration(call.text("for"))))),
                Endpoint.post("JobResume", "/jobs/{job}/resume", "Ends the pause of a job")
                        .tag(TAG)
                        .parameters(job)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("jobs resume", "job")
                                .example("{} pins.backup", "lets the backups run again")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> new CommandResult(call.text("job")
                                + (self.pauses.resume(call.text("job")) ? " runs again" : " was not paused"))));
    }

    private static Duration duration(String text) {
        Duration duration = GoDuration.parse(text);
        if (duration.toSeconds() < 1 || duration.compareTo(LONGEST_PAUSE) > 0) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "for = \"" + text + "\": a pause must last from 1s to 720h");
        }
        return duration;
    }

    private JobListing list(EndpointCall call) {
        PeerNames members = names.get();
        List<PeerId> asked =
                call.text("peer").isEmpty() ? members.members() : List.of(members.resolve(call.text("peer")));
        List<PeerJobs> peers = of(asked);
        return new JobListing(peers, table(peers, call.flag("all")));
    }

    /** Asks peers for their jobs. */
    List<PeerJobs> of(List<PeerId> asked) {
        PeerNames members = names.get();
        return queries.askAll(asked, LIST, Query.EMPTY).stream()
                .map(outcome -> new PeerJobs(
                        outcome.peer(),
                        members.name(outcome.peer()),
                        outcome.kind().name().toLowerCase(Locale.ROOT),
                        outcome.error(),
                        outcome.response().map(States::jobs).orElse(List.of())))
                .sorted(Comparator.comparing(PeerJobs::peername))
                .toList();
    }

    private String table(List<PeerJobs> peers, boolean all) {
        List<List<String>> rows = peers.stream()
                .flatMap(peer -> peer.jobs().stream()
                        .filter(job -> all || isOfInterest(job))
                        .map(job -> row(peer, job)))
                .sorted(Comparator.comparing(row -> row.get(0)))
                .toList();
        List<String> lines = new ArrayList<>(ReportTexts.table(
                List.of("JOB", "PEER", "STATE", "LAST RUN", "PROGRESS", "LAST ERROR"), rows.stream()));
        int hidden = peers.stream().mapToInt(peer -> peer.jobs().size()).sum() - rows.size();
        if (hidden > 0) {
            lines.add("--all lists " + hidden + " more that are idle or left to another peer.");
        }
        peers.stream()
                .filter(peer -> !peer.error().isEmpty())
                .forEach(peer -> lines.add("The jobs of " + peer.peername() + " are unknown: " + peer.error()));
        return lines.stream().map(line -> line.replaceAll("\\p{Cc}", " ")).collect(Collectors.joining("\n"));
    }

    private static boolean isOfInterest(JobState job) {
        boolean idleHere =
                job.state().equals("idle") && (job.runs() == 0 || !job.scope().equals("one-peer"));
        return !job.lastError().isEmpty() || !(idleHere || job.state().equals("standby"));
    }

    private List<String> row(PeerJobs peer, JobState job) {
        return List.of(
                job.name(),
                peer.peername(),
                job.state(),
                ago(job.lastRun()),
                pauses.end(job.name()).map(end -> "until " + end).orElse(job.progress()),
                job.lastError().isEmpty() ? "" : ago(job.lastErrorAt()) + ": " + job.lastError());
    }

    private String ago(@Nullable Instant time) {
        return time == null
                ? "never"
                : GoDuration.format(Duration.ofSeconds(Math.max(0, time.until(clock.instant(), ChronoUnit.SECONDS))))
                        + " ago";
    }
}
