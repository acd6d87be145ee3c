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
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.observations.Span;

/**
 * Calls that say which trace they are part of: a protocol of its own, of which peers of another make never hear.
 *
 * <pre>
 * request:  traceparent { Name, Method } argument
 * </pre>
 */
final class Traced {
    /** As the usual protocol, but for the text in front. */
    static final String PROTOCOL = "/pinion/traced-rpc/1.0.0";

    private Traced() {}

    /** What to ask a peer for. */
    static List<String> protocols(Host host, PeerId peer, @Nullable Span span) {
        return span != null && host.peerstore().protocols(peer).contains(PROTOCOL)
                ? List.of(PROTOCOL, Versions.RPC_PROTOCOL)
                : List.of(Versions.RPC_PROTOCOL);
    }

    /** Writes what stands before the call, if the stream has it. */
    static void write(Stream stream, MsgOut out, @Nullable Span span) throws IOException {
        if (span != null && stream.protocol().equals(PROTOCOL)) {
            out.text(span.traceparent());
        }
    }

    /** Reads it; null where the stream has none. */
    static @Nullable String read(Stream stream, MsgIn in) throws IOException {
        return stream.protocol().equals(PROTOCOL) ? in.text(Span.TRACEPARENT_CHARS) : null;
    }
}
