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

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.failures.CopyInspector.Copy;
import org.pinion.maintenance.failures.SurveyedPin.PeerFailure;
import org.pinion.spi.ClusterException;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.toolkit.job.internal.MaintenanceParts;

/** Retries and drops failed pins. Each method blocks, returns what it did, and throws if it did not. Thread-safe. */
final class FailureActions {
    private static final int CONFLICT = 409;
    private static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final MaintenanceParts services;

    FailureActions(MaintenanceParts services) {
        this.services = services;
    }

    /** Queues an attempt on every peer on which the pin has failed. */
    String retry(SurveyedPin failed) {
        Cid cid = failed.pin().cid();
        Map<PeerId, CompletionStage<?>> calls = new LinkedHashMap<>();
        for (PeerFailure failure : failed.failures()) {
            calls.put(failure.peer(), recover(failure.peer(), cid));
        }
        calls.forEach((peer, call) -> await(call, cid + " was not retried on " + services.name(peer)));
        return cid + " is being retried on " + String.join(", ", services.namesOf(calls.keySet()));
    }

    private CompletionStage<?> recover(PeerId peer, Cid cid) {
        return peer.equals(services.self)
                ? services.of(PinTracker.class).get().recover(cid)
                : services.of(RpcClient.class).get().call(peer, RpcMethods.TRACKER_RECOVER, cid, TIMEOUT);
    }

    /** Unpins the pin. Without {@code force} it must be certain that no peer has a copy. */
    String drop(SurveyedPin failed, boolean force) {
        Cid cid = failed.pin().cid();
        if (!force) {
            refuseIfAny(failed, Copy.COMPLETE, "it has a complete copy on ");
            refuseIfAny(failed, Copy.DAMAGED, "it has a damaged copy, which may be repairable, on ");
            refuseIfAny(failed, Copy.UNKNOWN, "it may have a copy on peers that could not be asked: ");
        }
        await(services.of(Pinset.class).get().unpin(cid), cid + " was not dropped");
        services.publish("failures.dropped", "failed pin " + cid + " was dropped", Map.of("cid", cid));
        return cid + " was dropped";
    }

    private void refuseIfAny(SurveyedPin failed, Copy copy, String why) {
        List<PeerId> peers = failed.peersWith(copy);
        if (!peers.isEmpty()) {
            throw new HttpStatusException(
                    CONFLICT,
                    failed.pin().cid() + " was not dropped, because " + why + String.join(", ", services.namesOf(peers))
                            + "; --force unpins it anyway, which deletes every copy");
        }
    }

    private static void await(CompletionStage<?> call, String what) {
        try {
            Waits.await(call, TIMEOUT, "the request");
        } catch (ClusterException known) {
            throw new ClusterException(known.code(), what + ": " + known.getMessage(), known);
        }
    }
}
