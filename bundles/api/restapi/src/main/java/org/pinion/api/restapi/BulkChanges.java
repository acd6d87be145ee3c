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
package org.pinion.api.restapi;

import java.time.InstantSource;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.lists.ListItem;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;

/** Makes the change that one entry of a list asks for, with the parameters of one request. May block on the datastore. */
final class BulkChanges {
    /** The services that a request uses. */
    record Services(
            CallerPart<Pinset> pinset,
            CallerPart<PinMerger> merger,
            Part<IpfsSwarm> swarm,
            Part<IpfsBlocks> blocks,
            InstantSource clock) {}

    /** What an entry does to the pin set. */
    enum Change {
        ADDED,
        CHANGED,
        UNCHANGED,
        REMOVED
    }

    /**
     * The result of an entry.
     *
     * @param change null for a JSON line of a request without parameters, whose result has no such field
     */
    record Outcome(Pin pin, @Nullable Change change) {}

    private final Services services;
    private final Caller caller;
    private final boolean pinning;
    private final boolean dryRun;
    private final boolean reportsChanges;
    private final boolean hasMode;
    private final boolean mergesPinJson;
    private final boolean mergesOthers;
    private final PinOptions defaults;

    BulkChanges(Services services, Exchange exchange, boolean pinning) {
        Exchange.Request request = exchange.request();
        caller = exchange.caller();
        if (!CallerPart.isOperator(caller)) {
            // One response with status 503, instead of a wait and a failure for each item.
            services.pinset.get(caller);
        }
        this.services = services;
        this.pinning = pinning;
        dryRun = PinParameters.bool(request, "dry-run", false);
        reportsChanges = dryRun || PinParameters.bool(request, "summary", false);
        hasMode = !request.parameter("mode").isEmpty();
        mergesPinJson = PinParameters.bool(request, "merge", false);
        mergesOthers = PinParameters.bool(request, "merge", true);
        defaults = pinning ? PinParameters.options(request, services.clock.instant()) : PinOptions.NONE;
    }

    boolean isDryRun() {
        return dryRun;
    }

    /** The CID at the end of a path. */
    CompletionStage<Cid> resolve(IpfsPath path) {
        return path.bareCid()
                .<CompletionStage<Cid>>map(CompletableFuture::completedFuture)
                .orElseGet(() -> services.swarm.call(node -> node.resolve(path.toString())));
    }

    /** Starts the change, or in a dry run works out what it would be. */
    CompletionStage<Outcome> start(ListItem.Entry entry, Cid cid) {
        return pinning ? pin(entry, cid) : unpin(cid);
    }

    private CompletionStage<Outcome> unpin(Cid cid) {
        if (!dryRun) {
            return services.pinset
                    .call(caller, pins -> pins.unpin(cid))
                    .thenApply(pin -> new Outcome(pin, reportsChanges ? Change.REMOVED : null));
        }
        Pin stored = services.pinset
                .get(caller)
                .get(cid)
                .orElseThrow(() -> new ClusterException(ErrorCode.NOT_FOUND, "pin is not part of the pinset"));
        return CompletableFuture.completedFuture(new Outcome(stored, Change.REMOVED));
    }

    private CompletionStage<Outcome> pin(ListItem.Entry entry, Cid cid) {
        Pin given = Pin.of(cid, entry.withDefaults(defaults));
        boolean merges = entry.isPinJson() ? mergesPinJson : mergesOthers;
        if (!merges && !reportsChanges) {
            return services.pinset.call(caller, pins -> pins.pin(given)).thenApply(pin -> new Outcome(pin, null));
        }
        Pin stored = services.pinset
                .get(caller)
                .get(cid)
                .filter(pin -> !pin.isExpired(services.clock.instant()))
                .orElse(null);
        Change change = stored == null ? Change.ADDED : Change.CHANGED;
        if (!merges) {
            return (dryRun ? preview(given) : services.pinset.call(caller, pins -> pins.pin(given)))
                    .thenApply(pin -> new Outcome(pin, change));
        }
        // A recursive pin already covers what a direct one asks for.
        boolean keepsMode = !(entry.hasMode() || hasMode) || given.options().mode() == PinMode.DIRECT;
        PinMerge merge = new PinMerge(Set.of(), keepsMode);
        Pin merged = stored == null ? given : Pin.of(cid, merge.apply(given.options(), stored.options()));
        boolean addsOperator = stored != null
                && CallerPart.isOperator(caller)
                && OwnerMarks.of(stored).operators() == null;
        boolean isSame = stored != null && !addsOperator && merged.options().equals(stored.options());
        if (stored != null && isSame && (dryRun || isOperatorsAlone(stored))) {
            return CompletableFuture.completedFuture(new Outcome(stored, Change.UNCHANGED));
        }
        return dryRun
                ? preview(merged).thenApply(pin -> new Outcome(pin, change))
                : services.merger
                        .call(caller, pins -> pins.merge(given, merge))
                        .thenApply(result -> new Outcome(result.pin(), isSame ? Change.UNCHANGED : change));
    }

    /** Any other pin may have only other owners, and would end with them unless the caller's own is written. */
    private boolean isOperatorsAlone(Pin stored) {
        return CallerPart.isOperator(caller) && !OwnerMarks.isMarked(stored);
    }

    /** Allocating blocks checks the options and finds peers as a pin does, but writes nothing. */
    private CompletionStage<Pin> preview(Pin pin) {
        return services.pinset.call(caller, pins -> pins.allocateBlocks(pin)).thenApply(peers -> pin);
    }
}
