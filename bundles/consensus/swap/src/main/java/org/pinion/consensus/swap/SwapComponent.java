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
package org.pinion.consensus.swap;

import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.consensus.common.SwapGate;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.ConsensusSwap;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.query.Queries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the services of this bundle. Only the gate is active on a peer that has never taken part in a swap. */
@Component(
        // The bundle's own name would list it as an implementation of the consensus.
        name = "org.pinion.consensus.swap.component",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class SwapComponent implements ConsensusSwap, ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.swap");

    private final Parts parts;
    private final Executors executors;
    private final Queries queries;
    private final HeldCalls calls;
    private final Dormant<Module> module = new Dormant<>(this::start);

    private record Module(LocalEngines engines, Participant participant, SwapChecks checks) {}

    /** The services that it uses need not be available yet. */
    @Activate
    public SwapComponent(BundleContext context, @Reference Executors executors) {
        this.executors = executors;
        parts = new Parts(context);
        queries = new Queries(parts);
        calls = new HeldCalls(parts);
        queries.answer(
                SwapProtocol.CHECK, (sender, check) -> module.get().checks.checkThisPeer(check));
        queries.answer(SwapProtocol.COMMAND, this::execute);
        queries.answer(
                SwapProtocol.STATUS, (sender, poll) -> module.get().participant.status(poll.id()));
        parts.provide(SwapGate.class, calls);
        parts.provide(ConsensusSwap.class, this);
        parts.provide(ProblemSource.class, this);
        resumeWhenStoreOpens();
    }

    private void resumeWhenStoreOpens() {
        Lane lane = executors.lane("consensus.swap.start", 1);
        parts.untilClosed(lane::close);
        Part<Datastore> datastore = parts.of(Datastore.class);
        Runnable resume = () -> {
            try {
                Datastore store = datastore.now();
                if (store != null && SwapState.isStored(store)) {
                    var unused = module.get();
                }
            } catch (ClusterException e) {
                LOG.warn("cannot read whether a swap of the consensus is unfinished: {}", e.getMessage());
            }
        };
        datastore.listen(() -> lane.executeAlways(resume));
        lane.executeAlways(resume);
    }

    private Module start() {
        LocalEngines engines = new LocalEngines(parts, executors);
        Participant participant = new Participant(parts, executors, engines, calls);
        parts.untilClosed(participant::close);
        return new Module(engines, participant, new SwapChecks(parts, executors, engines, participant));
    }

    private SwapProtocol.Status execute(PeerId sender, SwapProtocol.Command command) {
        Module started = module.get();
        if (!started.engines.snapshot().of(sender).writes()) {
            throw new ClusterException(ErrorCode.FORBIDDEN, sender + " is not a member");
        }
        return started.participant.execute(command);
    }

    @Override
    public Cursor<Progress> begin(String target, Mode mode) {
        Module started = module.get();
        return new Coordinator(
                started.checks.plan(target, mode), mode == Mode.DRY_RUN, queries, started.engines, executors);
    }

    @Override
    public List<Problem> problems() {
        return module.ifBuilt().map(started -> started.participant.problems()).orElse(List.of());
    }

    /** An unfinished swap goes on when the bundle starts again. An engine that it has stopped stays stopped until then. */
    @Deactivate
    public void close() {
        parts.close();
        calls.release();
    }
}
