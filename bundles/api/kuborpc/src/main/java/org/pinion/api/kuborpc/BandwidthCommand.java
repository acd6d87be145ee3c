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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.json.PlainJson;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.ipfsnode.NodeNetwork;

/** {@code stats/bw}: the traffic of the node's libp2p host. */
final class BandwidthCommand {
    /** Keeps {@code interval=0s} from using a whole CPU. */
    private static final Duration MIN_INTERVAL = Duration.ofMillis(10);

    private final EmbeddedNode node;

    BandwidthCommand(EmbeddedNode node) {
        this.node = node;
    }

    List<Command> commands() {
        return List.of(Command.of("stats/bw", this::report, "proto", "poll", "interval"));
    }

    private void report(KuboCall call) throws IOException, InterruptedException {
        if (call.has("peer")) {
            throw UnsupportedCommands.notSupported(
                    "stats/bw for one peer",
                    "the embedded IPFS node counts traffic by protocol; use proto, or neither");
        }
        Duration interval;
        try {
            interval = GoDuration.parse(call.option("interval", "1s"));
        } catch (IllegalArgumentException e) {
            throw new KuboApiException("interval: " + e.getMessage(), e);
        }
        boolean poll = call.flag("poll", false);
        Reply.Values out = Reply.values(call);
        while (true) {
            out.now(totals(call));
            if (!poll) {
                return;
            }
            call.deadline().pause(interval.compareTo(MIN_INTERVAL) < 0 ? MIN_INTERVAL : interval);
        }
    }

    private Map<String, @Nullable Object> totals(KuboCall call) {
        List<NodeNetwork.Usage> usages = node.network().bandwidth().entrySet().stream()
                .filter(protocol -> !call.has("proto") || protocol.getKey().equals(call.option("proto", "")))
                .map(Map.Entry::getValue)
                .toList();
        return PlainJson.object(
                "TotalIn", usages.stream().mapToLong(NodeNetwork.Usage::inBytes).sum(),
                "TotalOut",
                        usages.stream().mapToLong(NodeNetwork.Usage::outBytes).sum(),
                "RateIn",
                        Math.round(usages.stream()
                                .mapToDouble(NodeNetwork.Usage::inRate)
                                .sum()),
                "RateOut",
                        Math.round(usages.stream()
                                .mapToDouble(NodeNetwork.Usage::outRate)
                                .sum()));
    }
}
