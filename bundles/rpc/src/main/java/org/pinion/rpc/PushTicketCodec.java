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
package org.pinion.rpc;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.replication.PushTicket;

/**
 * A ticket for a block push.
 *
 * @spec bundles/ipfsconnector/embedded/README.md "Block push"
 */
final class PushTicketCodec implements Codec<PushTicket> {

    @Override
    public void write(MsgOut out, PushTicket ticket) throws IOException {
        out.fields()
                .peer("i", ticket.node())
                .multiaddrs("a", ticket.addresses())
                .text("s", ticket.secret())
                .end();
    }

    @Override
    public PushTicket read(MsgIn in) throws IOException {
        TicketFields fields = new TicketFields();
        in.fields(List.of("i", "a", "s"), name -> {
            switch (name) {
                case "i" -> fields.node = in.peerId();
                case "a" -> fields.addresses = in.multiaddrs();
                case "s" -> fields.secret = in.text();
                default -> in.skip();
            }
        });
        return new PushTicket(Codecs.required(fields.node, "the node of a ticket"), fields.addresses, fields.secret);
    }

    private static final class TicketFields {
        private @Nullable PeerId node;
        private List<Multiaddr> addresses = List.of();
        private String secret = "";
    }
}
