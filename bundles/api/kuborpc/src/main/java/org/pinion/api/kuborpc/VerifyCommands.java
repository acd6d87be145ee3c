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
import java.util.List;
import java.util.stream.Collectors;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodeIntegrity;

/** {@code repo/verify} and {@code pin/verify}: both run to the end, and the node repairs what they find. */
final class VerifyCommands {
    private static final String ADVICE = "they are marked for repair and will be fetched from other holders;"
            + " if no other node has the content, add it again; do not unpin it";

    private VerifyCommands() {}

    static void repo(EmbeddedNode node, KuboCall call) throws IOException {
        RepoReport report = new RepoReport(call, Reply.values(call));
        integrity(node).verifyBlocks(report);
        if (report.corrupt + report.incomplete > 0) {
            report.out.flush();
            throw new KuboApiException("verify complete, " + report.corrupt + " blocks corrupt, " + report.incomplete
                    + " pins incomplete; " + ADVICE);
        }
        report.say("verify complete, all blocks validated.");
        report.out.flush();
    }

    static void pins(EmbeddedNode node, KuboCall call) throws IOException {
        NodeIntegrity integrity = integrity(node);
        Reply.Values out = Reply.values(call);
        integrity.verifyPins(new PinReport(call, out, integrity, call.flag("verbose", false)));
        out.flush();
    }

    private static NodeIntegrity integrity(EmbeddedNode node) {
        if (node.blocks() instanceof NodeIntegrity integrity) {
            return integrity;
        }
        throw new ClusterException(ErrorCode.NOT_SUPPORTED, "this IPFS node cannot verify its blocks");
    }

    private static final class RepoReport implements NodeIntegrity.Report {
        private final KuboCall call;
        private final Reply.Values out;
        private long seen;
        private long corrupt;
        private long incomplete;

        RepoReport(KuboCall call, Reply.Values out) {
            this.call = call;
            this.out = out;
        }

        @Override
        public void progress() {
            call.deadline().left();
        }

        @Override
        public void block(Cid cid, boolean intact) throws IOException {
            progress();
            if (!intact) {
                corrupt++;
                say("block " + cid + " was corrupt (its bytes are unreadable or do not match)");
            }
            seen++;
            out.put(PlainJson.object("Msg", "", "Progress", seen));
        }

        @Override
        public void pin(Cid root, List<Cid> damaged) throws IOException {
            if (!damaged.isEmpty()) {
                incomplete++;
                say("pin " + root + " is incomplete; corrupt or missing: "
                        + damaged.stream().map(Cid::toString).collect(Collectors.joining(" ")));
            }
        }

        void say(String message) throws IOException {
            out.put(PlainJson.object("Msg", message, "Progress", 0));
        }
    }

    private record PinReport(KuboCall call, Reply.Values out, NodeIntegrity integrity, boolean verbose)
            implements NodeIntegrity.Report {
        private static final String BAD_BLOCK = "the block is corrupt or missing and is marked for repair";

        @Override
        public void progress() {
            call.deadline().left();
        }

        @Override
        public void block(Cid cid, boolean intact) {}

        @Override
        public void pin(Cid root, List<Cid> damaged) throws IOException {
            if (!damaged.isEmpty()) {
                List<?> bad = damaged.stream()
                        .map(cid -> PlainJson.object("Cid", cid.toString(), "Err", BAD_BLOCK))
                        .toList();
                out.put(PlainJson.object("Cid", root.toString(), "Ok", false, "BadNodes", bad));
            } else if (verbose && integrity.recordedStatus(root) == IpfsPinStatus.RECURSIVE) {
                // Kubo lists only recursive pins as intact
                out.put(PlainJson.object("Cid", root.toString(), "Ok", true));
            }
        }
    }
}
