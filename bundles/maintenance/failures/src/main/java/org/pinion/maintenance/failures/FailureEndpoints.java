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
package org.pinion.maintenance.failures;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Documents;
import org.pinion.json.model.failures.FailedPin;
import org.pinion.json.model.failures.FailedPinOutcome;
import org.pinion.maintenance.failures.CopyInspector.Copy;
import org.pinion.maintenance.failures.SurveyedPin.PeerFailure;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/** The routes and commands for failed pins. All responses are streamed. */
final class FailureEndpoints {
    private static final int CONFLICT = 409;
    private static final ApiSchema REASONS = ApiSchema.choice(
            Arrays.stream(FailureReason.values()).map(FailureReason::code).toArray(String[]::new));
    private static final Parameter REASON =
            Parameter.query("reason", REASONS, "Only the pins that failed for this reason on some peer");
    private static final Parameter CID = Parameter.query("cid", ApiSchema.CID, "The CID or name of one failed pin");

    private final MaintenanceParts services;
    private final FailureActions actions;

    FailureEndpoints(MaintenanceParts services) {
        this.services = services;
        actions = new FailureActions(services);
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<FailureEndpoints>> declarations() {
        ApiSchema limit = ApiSchema.INTEGER.with("minimum", 0).with("default", 0);
        return List.of(
                Endpoint.get("FailedPins", "/failed", "Lists the pins that have failed on some peer")
                        .tag("maintenance")
                        .permission(Permission.READ)
                        .parameters(REASON, Parameter.query("limit", limit, "The most pins to list; 0 lists all"))
                        .response(Documents.lines(FailedPin.class))
                        .command(EndpointCommand.of("failures ls")
                                .example("{}", "lists the failed pins with their reasons")
                                .example("{} --reason deadline", "lists those that are no longer retried")
                                .describedAs(
                                        "With --enc text, it also shows the peers and the last error of each pin. The "
                                                + "reason not-found means that no reachable node supplied a block, blocked that a"
                                                + " denylist refuses the content, and lost that the node no longer has its pin. "
                                                + "Pins are not retried after too-large, unknown-codec or deadline, nor on the "
                                                + "embedded node after malformed-block.")
                                .terminalColumn("CID", "cid")
                                .terminalColumn("NAME", "name")
                                .terminalColumn("REASON", "reason")
                                .terminalColumn("SINCE", "since")
                                .terminalColumn("COPIES", "complete_copies")
                                .terminalColumn("RETRYING", "retrying")
                                .shownAs("{message}"))
                        .jsonOf(FailureEndpoints::list),
                Endpoint.post("RetryFailedPins", "/failed/retry", "Retries one failed pin, or all of them")
                        .tag("maintenance")
                        .permission(Permission.WRITE)
                        .parameters(CID, REASON)
                        .response(Documents.lines(FailedPinOutcome.class))
                        .command(EndpointCommand.of("failures retry", "cid")
                                .example("{}", "retries all failed pins")
                                .example("{} photos", "retries the pin named photos")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.apply(call, "retried", self.actions::retry)),
                Endpoint.post("DropFailedPins", "/failed/drop", "Unpins failed pins of which no peer has a copy")
                        .tag("maintenance")
                        .permission(Permission.WRITE)
                        .parameters(
                                CID,
                                REASON,
                                Parameter.query("all", ApiSchema.BOOLEAN, "Drop all failed pins"),
                                Parameter.query(
                                        "force",
                                        ApiSchema.BOOLEAN,
                                        "Also drop pins that have a copy, or may have one; this deletes those copies"))
                        .response(Documents.lines(FailedPinOutcome.class))
                        .command(EndpointCommand.of("failures rm", "cid")
                                .example("{} photos", "unpins the failed pin named photos")
                                .example("{} --reason deadline", "unpins those that are no longer retried")
                                .describedAs(
                                        "A pin is refused if a peer has a complete or a damaged copy, or cannot be "
                                                + "asked. A pin that has not failed is refused even with --force. For a shard, "
                                                + "unpin its sharded pin with \"pin rm\".")
                                .shownAs("{message}"))
                        .jsonOf(FailureEndpoints::drop));
    }

    private Cursor<FailedPin> list(EndpointCall call) {
        FailureSurvey survey = FailureSurvey.ofAll(services);
        long limit = call.integer("limit") == 0 ? Long.MAX_VALUE : call.integer("limit");
        return Cursors.followedBy(Cursors.limit(matching(survey, call).map(this::line), limit), () -> {
            List<String> names = services.namesOf(survey.unanswered());
            String message =
                    "This list lacks the failures and copies of peers that did not answer: " + String.join(", ", names);
            return names.isEmpty()
                    ? null
                    : new FailedPin(null, null, null, null, null, null, null, null, null, names, message);
        });
    }

    private static Cursor<SurveyedPin> matching(FailureSurvey survey, EndpointCall call) {
        String reason = call.text("reason");
        return survey.filter(failed -> reason.isEmpty() || failed.hasReason(reason));
    }

    private Object drop(EndpointCall call) {
        boolean one = !call.text("cid").isEmpty();
        if (one ? call.flag("all") : !call.flag("all") && call.text("reason").isEmpty()) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "name one CID, or give --reason or --all");
        }
        boolean force = call.flag("force");
        return apply(call, "dropped", failed -> actions.drop(failed, force));
    }

    /** Continues after a pin that fails or is refused, and then ends the stream with an error. */
    private Object apply(EndpointCall call, String verb, Function<SurveyedPin, String> action) {
        if (!call.text("cid").isEmpty()) {
            SurveyedPin failed = one(call);
            return List.of(outcome(failed, true, action.apply(failed)));
        }
        FailureSurvey survey = FailureSurvey.ofAll(services);
        AtomicLong left = new AtomicLong();
        Cursor<FailedPinOutcome> outcomes = matching(survey, call).map(failed -> {
            try {
                return outcome(failed, true, action.apply(failed));
            } catch (ClusterException e) {
                left.incrementAndGet();
                return outcome(failed, false, e.getMessage());
            }
        });
        return Cursors.followedBy(outcomes, () -> {
            if (left.get() > 0) {
                throw new HttpStatusException(CONFLICT, left + " of the failed pins could not be " + verb);
            }
            if (!survey.unanswered().isEmpty()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "pins that failed only on these peers were not " + verb + ", because they did not answer: "
                                + String.join(", ", services.namesOf(survey.unanswered())));
            }
            return null;
        });
    }

    private SurveyedPin one(EndpointCall call) {
        Cid cid = Cid.parse(call.text("cid"));
        if (!services.state.get().contains(cid)) {
            throw new ClusterException(ErrorCode.NOT_FOUND, cid + " is not part of the pin set");
        }
        try (Cursor<SurveyedPin> found = matching(FailureSurvey.of(services, cid), call)) {
            SurveyedPin failed = found.next();
            if (failed == null) {
                String how = call.text("reason").isEmpty() ? "" : " with the reason " + call.text("reason");
                throw new HttpStatusException(
                        CONFLICT,
                        cid + " has not failed" + how + " on any peer that answered; see \"status " + cid + "\"");
            }
            return failed;
        }
    }

    private static FailedPinOutcome outcome(SurveyedPin failed, boolean done, String message) {
        return new FailedPinOutcome(failed.pin().cid(), done, message);
    }

    private FailedPin line(SurveyedPin failed) {
        List<PeerFailure> failures = failed.failures();
        PeerFailure main = failed.main();
        String name = failed.pin().options().name();
        int attempts = failures.stream().mapToInt(PeerFailure::attempts).max().orElse(0);
        Instant since = time(failures.get(0).since());
        boolean retrying = failures.stream().anyMatch(PeerFailure::isRetried);
        int complete = failed.peersWith(Copy.COMPLETE).size();
        List<String> peers =
                services.namesOf(failures.stream().map(PeerFailure::peer).toList());
        return new FailedPin(
                failed.pin().cid(),
                name,
                main.reason().code(),
                main.error(),
                attempts,
                since,
                retrying,
                complete,
                failures.stream().map(this::peer).toList(),
                null,
                failed.pin().cid() + (name.isEmpty() ? "" : " | " + oneLine(name)) + " | "
                        + main.reason().code() + " on "
                        + String.join(", ", peers) + " | attempts: " + attempts + " since " + since
                        + " | complete copies: "
                        + complete + (retrying ? " | retrying" : " | not retried")
                        + (main.error().isEmpty() ? "" : "\n  " + oneLine(main.error())));
    }

    private FailedPin.PeerPinFailure peer(PeerFailure failure) {
        return new FailedPin.PeerPinFailure(
                failure.peer(),
                services.name(failure.peer()),
                failure.reason().code(),
                failure.error(),
                failure.attempts(),
                time(failure.since()));
    }

    private static String oneLine(String text) {
        return text.replace('\n', ' ').replace('\r', ' ');
    }

    private static Instant time(Instant time) {
        return time.truncatedTo(ChronoUnit.SECONDS);
    }
}
