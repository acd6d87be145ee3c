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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.RepoGc;
import org.pinion.spi.RepoStat;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.replication.PushTicket;
import org.pinion.spi.rpc.NodeWithMeta;
import org.pinion.spi.rpc.PeerIds;
import org.pinion.spi.rpc.SharedSettings;
import org.pinion.spi.rpc.StatusRows;
import org.pinion.spi.rpc.Version;

/** The codecs of all types that cross the wire, by class. */
final class Codecs {
    private static final Map<Class<?>, Codec<?>> BY_CLASS = new HashMap<>();

    static {
        add(Cid.class, MsgOut::cid, in -> required(in.cid(), "a cid"), MsgOut::nil);
        add(PeerId.class, MsgOut::peer, in -> required(in.peerId(), "a peer id"), MsgOut::nil);
        add(
                PeerIds.class,
                (out, ids) -> out.list(ids.peers(), MsgOut::peer),
                in -> new PeerIds(in.peerIds()),
                MsgOut::nil);
        add(
                StatusFilter.class,
                (out, filter) -> out.signed(filter.bits()),
                in -> new StatusFilter(in.smallInteger()),
                out -> out.signed(0));
        add(
                Version.class,
                Codecs::writeVersion,
                in -> new Version(readField(in, "v", MsgIn::text, "")),
                out -> writeVersion(out, new Version("")));
        add(
                SharedSettings.class,
                (out, settings) -> out.fields().texts("s", settings.values()).end(),
                in -> new SharedSettings(readField(in, "s", MsgIn::texts, new TreeMap<>())),
                MsgOut::emptyMap);
        add(RepoStat.class, Codecs::writeRepoStat, Codecs::readRepoStat, out -> writeRepoStat(out, new RepoStat(0, 0)));
        add(NodeWithMeta.class, new NodeCodec());
        add(PushTicket.class, new PushTicketCodec());
        add(RepoGc.class, new RepoGcCodec());
        add(QueryFrame.class, (out, frame) -> out.bytes(frame.bytes()), in -> new QueryFrame(in.bytes()), MsgOut::nil);
        add(Pin.class, new PinCodec());
        add(PinInfo.class, new PinInfoCodec());
        add(StatusRows.class, new StatusRowsCodec());
        add(PeerInfo.class, new PeerInfoCodec());
    }

    private Codecs() {}

    /** The codec of a class. */
    @SuppressWarnings("unchecked") // the map is filled by add(), which ties class and codec
    static <T> Codec<T> of(Class<T> type) {
        Codec<?> codec = BY_CLASS.get(type);
        if (codec == null) {
            throw new IllegalArgumentException("no msgpack codec for " + type.getName());
        }
        return (Codec<T>) codec;
    }

    /** The value, or an error that says what is missing. */
    static <T> T required(@Nullable T value, String what) {
        if (value == null) {
            throw new IllegalArgumentException("expected " + what + ", found nothing");
        }
        return value;
    }

    private static <T> void add(Class<T> type, Codec<T> codec) {
        BY_CLASS.put(type, codec);
    }

    private interface Zero {
        void write(MsgOut out) throws IOException;
    }

    private static <T> void add(Class<T> type, MsgOut.Element<T> writer, MsgIn.Element<T> reader, Zero zero) {
        add(type, new Codec<T>() {
            @Override
            public void write(MsgOut out, T value) throws IOException {
                writer.write(out, value);
            }

            @Override
            public T read(MsgIn in) throws IOException {
                return reader.read(in);
            }

            @Override
            public void writeZero(MsgOut out) throws IOException {
                zero.write(out);
            }
        });
    }

    private static void writeVersion(MsgOut out, Version value) throws IOException {
        out.fields().alwaysText("v", value.version()).end();
    }

    private static void writeRepoStat(MsgOut out, RepoStat value) throws IOException {
        out.fields()
                .unsigned("r", value.repoBytes())
                .alwaysUnsigned("s", value.storageMaxBytes())
                .end();
    }

    private static RepoStat readRepoStat(MsgIn in) throws IOException {
        long[] bytes = new long[2];
        in.fields(List.of("r", "s"), name -> {
            switch (name) {
                case "r" -> bytes[0] = in.integer();
                case "s" -> bytes[1] = in.integer();
                default -> in.skip();
            }
        });
        return new RepoStat(bytes[0], bytes[1]);
    }

    /** Reads a structure of which one field is known, and returns its value or {@code absent}. */
    private static <T> T readField(MsgIn in, String field, MsgIn.Element<T> reader, T absent) throws IOException {
        AtomicReference<T> value = new AtomicReference<>(absent);
        in.fields(List.of(field), name -> {
            if (name.equals(field)) {
                value.set(reader.read(in));
            } else {
                in.skip();
            }
        });
        return Objects.requireNonNull(value.get());
    }

    private static final class NodeCodec implements Codec<NodeWithMeta> {
        @Override
        public void write(MsgOut out, NodeWithMeta value) throws IOException {
            out.fields()
                    .bytes("d", value.data())
                    .cid("c", value.cid())
                    .unsigned("s", value.cumulativeBytes())
                    .end();
        }

        @Override
        public NodeWithMeta read(MsgIn in) throws IOException {
            NodeFields fields = new NodeFields();
            in.fields(List.of("d", "c", "s"), name -> {
                switch (name) {
                    case "d" -> fields.data = in.bytes();
                    case "c" -> fields.cid = in.cid();
                    case "s" -> fields.size = in.integer();
                    default -> in.skip();
                }
            });
            return new NodeWithMeta(fields.data, required(fields.cid, "the block's cid"), fields.size);
        }

        @Override
        public void writeZero(MsgOut out) throws IOException {
            out.fields().cid("c", null).end();
        }

        private static final class NodeFields {
            private byte[] data = new byte[0];
            private @Nullable Cid cid;
            private long size;
        }
    }

    private static final class RepoGcCodec implements Codec<RepoGc> {
        @Override
        public void write(MsgOut out, RepoGc value) throws IOException {
            out.fields()
                    .peer("p", value.peer())
                    .text("pn", value.peername())
                    .alwaysList(
                            "k",
                            value.keys(),
                            (element, key) -> element.fields()
                                    .optionalCid("k", key.cid())
                                    .text("e", key.error())
                                    .end())
                    .text("e", value.error())
                    .unsigned("m", value.more())
                    .unsigned("h", value.heldBack())
                    .end();
        }

        @Override
        public RepoGc read(MsgIn in) throws IOException {
            GcFields fields = new GcFields();
            in.fields(List.of("p", "pn", "k", "e"), name -> {
                switch (name) {
                    case "p" -> fields.peer = in.peerId();
                    case "pn" -> fields.peername = in.text();
                    case "k" -> in.each(RepoGcCodec::key, fields::take);
                    case "e" -> fields.error = in.text();
                    case "m" -> fields.more += in.integer();
                    case "h" -> fields.heldBack = in.integer();
                    default -> in.skip();
                }
            });
            return new RepoGc(
                    required(fields.peer, "the peer"),
                    fields.peername,
                    fields.keys,
                    fields.error,
                    fields.more,
                    fields.heldBack);
        }

        private static RepoGc.Removed key(MsgIn in) throws IOException {
            GcFields fields = new GcFields();
            in.fields(List.of("k", "e"), name -> {
                switch (name) {
                    case "k" -> fields.cid = in.cid();
                    case "e" -> fields.error = in.text();
                    default -> in.skip();
                }
            });
            return new RepoGc.Removed(fields.cid, fields.error);
        }

        @Override
        public void writeZero(MsgOut out) throws IOException {
            out.fields().value("k", "", (element, none) -> element.nil()).end();
        }

        private static final class GcFields {
            private @Nullable PeerId peer;
            private @Nullable Cid cid;
            private String peername = "";
            private final List<RepoGc.Removed> keys = new ArrayList<>();
            private String error = "";
            private long more;
            private long heldBack;

            /** Peers of another make name every block, however many there are. */
            private void take(RepoGc.Removed removed) {
                if (keys.size() < RepoGc.MOST_NAMED) {
                    keys.add(removed);
                } else {
                    more++;
                }
            }
        }
    }
}
