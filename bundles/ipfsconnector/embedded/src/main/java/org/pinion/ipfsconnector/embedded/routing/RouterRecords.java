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
package org.pinion.ipfsconnector.embedded.routing;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

/**
 * Parses the response of a delegated router as a stream: one record per line, or a list inside one object. Records with
 * unknown schemas, and unreadable ids and addresses, are skipped as the specification requires.
 *
 * @spec https://specs.ipfs.tech/routing/http-routing-v1/
 */
final class RouterRecords {
    private static final int MAX_ADDRESSES = 64;
    private static final int MAX_PROTOCOLS = 32;
    private static final JsonFactory JSON = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(32)
                    .maxStringLength(64 * 1024)
                    .build())
            .build();

    private RouterRecords() {}

    /** A record that is being parsed. */
    private static final class Draft {
        private String schema = "";
        private @Nullable PeerId id;
        private final List<Multiaddr> addresses = new ArrayList<>();
        private final List<String> protocols = new ArrayList<>();

        @Nullable
        Provider finished() {
            boolean known = schema.equals("peer") || schema.equals("bitswap");
            return known && id != null ? new Provider(id, addresses, protocols) : null;
        }
    }

    /**
     * Reads records until the stream ends or the consumer stops.
     *
     * @param more receives each record; returns false to stop reading
     * @throws IOException if the input is not JSON, or the stream fails
     */
    static void read(InputStream in, Predicate<Provider> more) throws IOException {
        try (JsonParser parser = JSON.createParser(in)) {
            for (JsonToken token = parser.nextToken(); token != null; token = parser.nextToken()) {
                if (token != JsonToken.START_OBJECT) {
                    throw new IOException("not a record but " + token + " at " + place(parser));
                }
                if (!document(parser, more)) {
                    return;
                }
            }
        }
    }

    private static String place(JsonParser parser) {
        return "byte " + parser.currentTokenLocation().getByteOffset();
    }

    /** A record, or the object around a list of them. */
    private static boolean document(JsonParser parser, Predicate<Provider> more) throws IOException {
        Draft draft = new Draft();
        while (parser.nextToken() == JsonToken.FIELD_NAME) {
            String name = parser.currentName();
            JsonToken value = parser.nextToken();
            if ((name.equals("Providers") || name.equals("Peers")) && value == JsonToken.START_ARRAY) {
                while (parser.nextToken() == JsonToken.START_OBJECT) {
                    if (!document(parser, more)) {
                        return false;
                    }
                }
            } else {
                field(parser, name, draft);
            }
        }
        Provider provider = draft.finished();
        return provider == null || more.test(provider);
    }

    private static void field(JsonParser parser, String name, Draft draft) throws IOException {
        switch (name) {
            case "Schema" -> draft.schema = text(parser);
            case "ID" -> draft.id = peer(text(parser));
            case "Protocol" -> draft.protocols.add(text(parser));
            case "Protocols" -> texts(parser).stream().limit(MAX_PROTOCOLS).forEach(draft.protocols::add);
            case "Addrs" -> texts(parser).forEach(text -> address(text, draft.addresses));
            default -> parser.skipChildren();
        }
    }

    private static String text(JsonParser parser) throws IOException {
        if (parser.currentToken() == JsonToken.VALUE_STRING) {
            return parser.getText();
        }
        parser.skipChildren();
        return "";
    }

    private static List<String> texts(JsonParser parser) throws IOException {
        List<String> texts = new ArrayList<>();
        if (parser.currentToken() == JsonToken.START_ARRAY) {
            while (parser.nextToken() != JsonToken.END_ARRAY) {
                String text = text(parser);
                if (!text.isEmpty() && texts.size() < MAX_ADDRESSES) {
                    texts.add(text);
                }
            }
        } else {
            parser.skipChildren();
        }
        return texts;
    }

    private static @Nullable PeerId peer(String text) {
        try {
            return PeerId.parse(text);
        } catch (IllegalArgumentException unreadable) {
            return null;
        }
    }

    private static void address(String text, List<Multiaddr> target) {
        try {
            Multiaddr address = Multiaddr.parse(text).withoutPeerId();
            if (!address.isEmpty()) {
                target.add(address);
            }
        } catch (IllegalArgumentException unreadable) {
            // the address may use a protocol that this version does not know; the others remain usable
        }
    }
}
