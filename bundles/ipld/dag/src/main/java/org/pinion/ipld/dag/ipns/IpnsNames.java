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
package org.pinion.ipld.dag.ipns;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.PeerId;

/**
 * The text and binary forms of an IPNS name, which is the id of a key.
 *
 * @spec https://specs.ipfs.tech/ipns/ipns-record/ "IPNS Name"
 */
public final class IpnsNames {
    private static final String PREFIX = "/ipns/";
    private static final byte[] KEY_PREFIX = PREFIX.getBytes(StandardCharsets.US_ASCII);

    private IpnsNames() {}

    /** Reads a name in any form of a peer id, with or without {@code /ipns/}; empty for other text, such as a domain. */
    public static Optional<PeerId> parse(String text) {
        String name = text.startsWith(PREFIX) ? text.substring(PREFIX.length()) : text;
        if (name.indexOf('.') >= 0) {
            return Optional.empty();
        }
        try {
            return Optional.of(PeerId.parse(name));
        } catch (IllegalArgumentException notAKey) {
            return Optional.empty();
        }
    }

    /** Returns the canonical text, a CID in base36 such as {@code k51qzi5uqu5d…}. */
    public static String text(PeerId name) {
        return name.toCid().toString('k');
    }

    /** Returns {@code /ipns/} followed by the canonical text. */
    public static IpfsPath path(PeerId name) {
        return IpfsPath.parse(PREFIX + text(name));
    }

    /** Returns the key under which the DHT stores the name's record. */
    public static byte[] routingKey(PeerId name) {
        return ByteBuffer.allocate(KEY_PREFIX.length + name.size())
                .put(KEY_PREFIX)
                .put(name.bytes())
                .array();
    }
}
