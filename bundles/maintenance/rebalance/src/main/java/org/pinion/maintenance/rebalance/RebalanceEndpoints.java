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
package org.pinion.maintenance.rebalance;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;
import org.pinion.json.document.Documents;
import org.pinion.json.model.rebalance.RebalancePlan;
import org.pinion.json.model.rebalance.RebalanceStatus;
import org.pinion.maintenance.rebalance.plan.RebalancePlanner;
import org.pinion.maintenance.rebalance.run.Rebalance;
import org.pinion.maintenance.rebalance.run.RebalanceService;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.flow.Cursor;

/** The routes under {@code /rebalance} and their commands. */
final class RebalanceEndpoints implements AutoCloseable {
    /** Each waiting client occupies one of the HTTP server's workers. */
    private static final int MAX_WATCHES = 16;

    private static final Parameter LISTED_MOVES = Parameter.query(
            "moves",
            ApiSchema.INTEGER.with("default", 10).with("minimum", 0).with("maximum", RebalancePlanner.MAX_LISTED_MOVES),
            "How many of the largest moves a plan lists");

    private final RebalanceService service;
    private final Semaphore watches = new Semaphore(MAX_WATCHES);
    private final CompletableFuture<Boolean> shutdown = new CompletableFuture<>();

    RebalanceEndpoints(RebalanceService service) {
        this.service = service;
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<RebalanceEndpoints>> declarations() {
        return List.of(
                Endpoint.post("StartRebalance", "/rebalance", "Moves copies until the peers are equally full")
                        .tag("maintenance")
                        .parameters(
                                Parameter.query("plan", ApiSchema.BOOLEAN, "Shows the plan and moves nothing"),
                                Parameter.query(
                                        "wait", ApiSchema.BOOLEAN, "Shows the progress until the rebalance ends"),
                                LISTED_MOVES)
                        .response(() -> Payload.lines(ApiSchema.oneOf(
                                Documents.schema(RebalanceStatus.class), Documents.schema(RebalancePlan.class))))
                        .command(command("rebalance start")
                                .alias("rebalance")
                                .example("{} --dry-run", "shows what would move")
                                .example("{} --wait", "moves the copies, for example after a peer has joined")
                                .describedAs(
                                        "A rebalance survives restarts, and can differ from an earlier --dry-run. Pins "
                                                + "that are allocated everywhere, have no known size or wait for repair stay "
                                                + "where they are. A pin that was placed with --allocations can move; a placement"
                                                + " rule prevents that."))
                        .jsonOf(RebalanceEndpoints::start),
                Endpoint.get("RebalancePlan", "/rebalance/plan", "Shows what a rebalance would move")
                        .tag("maintenance")
                        .permission(Permission.READ)
                        .parameters(LISTED_MOVES)
                        .response(Documents.json(RebalancePlan.class))
                        .jsonOf(RebalanceEndpoints::plan),
                Endpoint.get("RebalanceStatus", "/rebalance", "Shows the state and progress of the latest rebalance")
                        .tag("maintenance")
                        .permission(Permission.READ)
                        .response(Documents.json(RebalanceStatus.class))
                        .command(command("rebalance status")
                                .example("{}", "shows how much is left to move")
                                .describedAs("A held rebalance resumes by itself. An incomplete one has ended at an "
                                        + "obstacle: remove the cause and start it again, or dismiss it with \"rebalance "
                                        + "stop\"."))
                        .jsonOf((self, call) -> self.service.document(self.service.status())),
                Endpoint.get(
                                "WaitForRebalance",
                                "/rebalance/wait",
                                "Waits for the rebalance, and fails unless it ends as done")
                        .tag("maintenance")
                        .permission(Permission.READ)
                        .response(Documents.lines(RebalanceStatus.class))
                        .command(command("rebalance wait")
                                .example("{}", "shows the progress; interrupting it does not stop the rebalance"))
                        .jsonOf((self, call) -> self.watch(self.service::status)),
                Endpoint.delete("StopRebalance", "/rebalance", "Stops the rebalance; moves in flight are completed")
                        .tag("maintenance")
                        .response(Documents.json(RebalanceStatus.class))
                        .command(command("rebalance stop")
                                .example("{}", "starts no more moves")
                                .describedAs(
                                        "With maintenance.rebalance.automatic, a later check can start another one."))
                        .jsonOf((self, call) -> self.service.document(self.service.stop())));
    }

    private static EndpointCommand command(String words) {
        return EndpointCommand.of(words).shownAs("{message}");
    }

    private Object start(EndpointCall call) {
        if (call.flag("plan") && call.flag("wait")) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "plan moves nothing, so there is nothing to wait for; use one of them");
        }
        if (call.flag("plan")) {
            return List.of(plan(call));
        }
        return call.flag("wait") ? watch(service::start) : List.of(service.document(service.start()));
    }

    private RebalancePlan plan(EndpointCall call) {
        return service.preview((int) call.integer("moves"));
    }

    private Cursor<RebalanceStatus> watch(Supplier<Rebalance> first) {
        if (!watches.tryAcquire()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    MAX_WATCHES
                            + " clients wait for the rebalance at this peer, which is the limit; use `rebalance status`");
        }
        try {
            return new RebalanceWatch(service, first.get(), shutdown, watches::release).map(service::document);
        } catch (RuntimeException e) {
            watches.release();
            throw e;
        }
    }

    /** Ends the responses that wait. */
    @Override
    public void close() {
        shutdown.complete(true);
    }
}
