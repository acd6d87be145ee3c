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
package org.pinion.libp2p.gossipsub;

import com.google.protobuf.CodedOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.libp2p.api.ProtocolException;
import org.pinion.libp2p.gossipsub.Rpc.Control;
import org.pinion.libp2p.gossipsub.Rpc.Have;
import org.pinion.libp2p.gossipsub.Rpc.OtherPeer;
import org.pinion.libp2p.gossipsub.Rpc.Prune;
import org.pinion.libp2p.gossipsub.Rpc.Subscription;

/**
 * Frames of gossipsub, without the length before them. Unknown fields are skipped. The caller bounds the size of a frame;
 * here the number of elements is bounded, since an element of two bytes takes much more memory.
 */
final class RpcCodec {
    /** Elements of all lists of a frame together. */
    static final int MAX_ELEMENTS = 65_536;

    private RpcCodec() {}

    // ---- writing ----

    static byte[] encode(Rpc rpc) {
        return Proto.write(256 + payloadBytes(rpc), out -> {
            for (Subscription subscription : rpc.subscriptions()) {
                out.writeByteArray(1, encode(subscription));
            }
            for (Message message : rpc.publish()) {
                out.writeByteArray(2, encode(message, true));
            }
            if (!rpc.control().isEmpty()) {
                out.writeByteArray(3, encode(rpc.control()));
            }
        });
    }

    /** The fields of a message in order; the signature covers them without itself and the key. */
    static byte[] encode(Message message, boolean withSignature) {
        byte[] data = message.data();
        return Proto.write(256 + (data == null ? 0 : data.length), out -> {
            Proto.writeIfPresent(out, 1, message.from());
            Proto.writeIfPresent(out, 2, data);
            Proto.writeIfPresent(out, 3, message.seqno());
            if (message.topic() != null) {
                out.writeString(4, message.topic());
            }
            if (withSignature) {
                Proto.writeIfPresent(out, 5, message.signature());
                Proto.writeIfPresent(out, 6, message.key());
            }
        });
    }

    private static byte[] encode(Subscription subscription) {
        // the last two fields are about partial messages, which we do not have; the reference writes them too
        return Proto.write(64, out -> {
            out.writeBool(1, subscription.subscribe());
            out.writeString(2, subscription.topic());
            out.writeBool(3, false);
            out.writeBool(4, false);
        });
    }

    private static byte[] encode(Control control) {
        return Proto.write(256, out -> {
            for (Have have : control.have()) {
                out.writeByteArray(1, Proto.write(64 + 26 * have.ids().size(), inner -> {
                    inner.writeString(1, have.topic());
                    writeIds(inner, 2, have.ids());
                }));
            }
            if (!control.want().isEmpty()) {
                out.writeByteArray(2, Proto.write(256, inner -> writeIds(inner, 1, control.want())));
            }
            for (String topic : control.graft()) {
                out.writeByteArray(3, Proto.write(64, inner -> inner.writeString(1, topic)));
            }
            for (Prune prune : control.prune()) {
                out.writeByteArray(4, encode(prune));
            }
            if (!control.dontWant().isEmpty()) {
                out.writeByteArray(5, Proto.write(64, inner -> writeIds(inner, 1, control.dontWant())));
            }
        });
    }

    private static byte[] encode(Prune prune) {
        return Proto.write(256, out -> {
            out.writeString(1, prune.topic());
            for (OtherPeer peer : prune.peers()) {
                out.writeByteArray(2, Proto.write(64, inner -> {
                    inner.writeByteArray(1, peer.id());
                    Proto.writeIfPresent(inner, 2, peer.signedRecord());
                }));
            }
            if (prune.backOffSeconds() > 0) {
                out.writeUInt64(3, prune.backOffSeconds());
            }
        });
    }

    private static void writeIds(CodedOutputStream out, int field, List<MessageId> ids) throws IOException {
        for (MessageId id : ids) {
            out.writeByteArray(field, id.bytes());
        }
    }

    private static int payloadBytes(Rpc rpc) {
        int sum = 0;
        for (Message message : rpc.publish()) {
            byte[] data = message.data();
            sum += 256 + (data == null ? 0 : data.length);
        }
        return sum;
    }

    // ---- reading ----

    /**
     * Reads a frame.
     *
     * @throws ProtocolException if it is malformed or has too many elements; the stream must be reset
     */
    static Rpc decode(byte[] frame) {
        try {
            ProtoMessage fields = ProtoMessage.bounded(frame, MAX_ELEMENTS);
            return new Rpc(
                    fields.messages(1, each -> new Subscription(each.flag(1), each.text(2))),
                    fields.messages(2, RpcCodec::readMessage),
                    readControl(fields));
        } catch (IOException e) {
            throw ProtocolException.resetStream(
                    "malformed pubsub frame of " + frame.length + " bytes: " + e.getMessage());
        }
    }

    private static Message readMessage(ProtoMessage fields) throws IOException {
        return new Message(
                fields.bytesOrNull(1),
                fields.bytesOrNull(2),
                fields.bytesOrNull(3),
                fields.has(4) ? fields.text(4) : null,
                fields.bytesOrNull(5),
                fields.bytesOrNull(6));
    }

    /** The control messages of a frame, merged if it has several. */
    private static Control readControl(ProtoMessage frame) throws IOException {
        List<Have> have = new ArrayList<>();
        List<MessageId> want = new ArrayList<>();
        List<String> graft = new ArrayList<>();
        List<Prune> prune = new ArrayList<>();
        List<MessageId> dontWant = new ArrayList<>();
        frame.messages(3, control -> {
            have.addAll(control.messages(1, each -> new Have(each.text(1), readIds(each, 2))));
            control.messages(2, each -> readIds(each, 1)).forEach(want::addAll);
            graft.addAll(control.messages(3, each -> each.text(1)));
            prune.addAll(control.messages(4, RpcCodec::readPrune));
            control.messages(5, each -> readIds(each, 1)).forEach(dontWant::addAll);
            return null;
        });
        return new Control(have, want, graft, prune, dontWant);
    }

    private static List<MessageId> readIds(ProtoMessage fields, int field) throws IOException {
        return fields.list(field, id -> id.length <= MessageId.MAX_BYTES ? MessageId.of(id) : null);
    }

    private static Prune readPrune(ProtoMessage fields) throws IOException {
        List<OtherPeer> peers = fields.messages(2, peer -> new OtherPeer(peer.bytes(1), peer.bytesOrNull(2)));
        return new Prune(fields.text(1), peers, fields.number(3, 0));
    }
}
