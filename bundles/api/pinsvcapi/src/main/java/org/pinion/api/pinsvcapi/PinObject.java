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
package org.pinion.api.pinsvcapi;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/**
 * The specification's {@code Pin} object.
 *
 * @param cid what to pin
 * @param name at most {@value #MAX_NAME_CHARS} characters
 * @param origins addresses of nodes that have it, the most useful ones
 * @param meta keys and values, at most {@value #MAX_META}
 */
record PinObject(Cid cid, String name, List<Multiaddr> origins, SortedMap<String, String> meta) {
    /** The specification's limit. */
    static final int MAX_NAME_CHARS = 255;
    /** The specification's limit. */
    static final int MAX_META = 1000;

    /**
     * Reads a request's body.
     *
     * @throws ClusterException {@code BAD_REQUEST} that names the field
     */
    static PinObject read(byte[] body) {
        Map<String, @Nullable Object> fields = object(body, "the body");
        String cid = text(fields.get("cid"), "cid");
        String name = text(fields.get("name"), "name");
        List<Multiaddr> origins = origins(Objects.requireNonNullElse(fields.get("origins"), List.of()));
        SortedMap<String, String> meta = meta(Objects.requireNonNullElse(fields.get("meta"), Map.of()));
        if (cid.isEmpty()) {
            throw bad("\"cid\" is missing");
        }
        int characters = name.codePointCount(0, name.length());
        if (characters > MAX_NAME_CHARS) {
            throw bad("\"name\" has " + characters + " characters, the limit is " + MAX_NAME_CHARS);
        }
        try {
            return new PinObject(Cid.parse(cid), name, Origins.useful(origins), meta);
        } catch (IllegalArgumentException e) {
            throw bad("\"cid\" is not a CID: " + e.getMessage());
        }
    }

    static Map<String, @Nullable Object> object(byte[] json, String what) {
        try {
            return PlainJson.readObject(json);
        } catch (IllegalArgumentException e) {
            throw bad(what + " is not valid JSON: " + e.getMessage());
        }
    }

    private static String text(@Nullable Object value, String field) {
        if (value != null && !(value instanceof String)) {
            throw bad("\"" + field + "\" is not a string");
        }
        return Objects.toString(value, "");
    }

    private static List<Multiaddr> origins(Object json) {
        if (!(json instanceof List<?> items)) {
            throw bad("\"origins\" is not an array");
        }
        List<Multiaddr> origins = new ArrayList<>();
        for (Object item : items) {
            try {
                origins.add(Multiaddr.parse(String.valueOf(item)));
            } catch (IllegalArgumentException e) {
                throw bad("\"origins\" holds " + item + ", which is not a multiaddress: " + e.getMessage());
            }
        }
        return origins;
    }

    /** A JSON object whose values are strings. */
    static SortedMap<String, String> meta(Object json) {
        if (!(json instanceof Map<?, ?> fields)) {
            throw bad("\"meta\" is not an object");
        }
        if (fields.size() > MAX_META) {
            throw bad("\"meta\" has more than " + MAX_META + " entries");
        }
        try {
            return PlainJson.strings(fields);
        } catch (IllegalArgumentException e) {
            throw bad("in \"meta\", " + e.getMessage());
        }
    }

    /** A pin of the cluster. */
    static PinObject of(Pin pin) {
        PinOptions options = pin.options();
        return new PinObject(pin.cid(), options.name(), options.origins(), options.metadata());
    }

    /** What the cluster is asked for: recursive, as often as the cluster's default says. */
    Pin pin() {
        return Pin.of(
                cid,
                PinOptions.builder().name(name).origins(origins).metadata(meta).build());
    }

    /** The fields of the object; what is empty is left out. */
    Map<String, @Nullable Object> json() {
        Map<String, @Nullable Object> fields =
                PlainJson.object("cid", cid, "name", name, "origins", origins, "meta", meta);
        fields.values().removeAll(Arrays.asList("", List.of(), Map.of()));
        return fields;
    }

    static ClusterException bad(String message) {
        return new ClusterException(ErrorCode.BAD_REQUEST, message);
    }
}
