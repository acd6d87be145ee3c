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
package org.pinion.api.common;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.json.PlainJson;

/**
 * Media types by file extension, from mime-db, which combines the tables of IANA, Apache httpd and nginx. The host's own
 * table is not used, so every peer of a cluster gives a file the same type. Any thread.
 */
public final class MediaTypes {
    /** Without a charset, which would override the one that a page declares. */
    public static final String HTML = "text/html";

    /** The path has the version that the pom names; a test fails if they differ. */
    private static final String TABLE = "/META-INF/resources/webjars/mime-db/1.54.0/db.json";

    /** From the least to the most authoritative. */
    private static final List<String> SOURCES = List.of("", "nginx", "apache", "iana");

    /** Extensions for which the registered type is not the one that browsers and Kubo expect. */
    private static final Map<String, String> PREFERRED = Map.of(
            "xml", "text/xml",
            "wav", "audio/wav",
            "flac", "audio/flac",
            "rs", "text/rust");

    private MediaTypes() {}

    /** Loaded on first use, so a peer that serves no files does not hold it. */
    private static final class Table {
        static final Map<String, String> BY_EXTENSION = load();
    }

    /** The type for a file name, or null if its extension is unknown. */
    public static @Nullable String ofName(String name) {
        int dot = name.lastIndexOf('.');
        if (dot < 0) {
            return null;
        }
        String type = Table.BY_EXTENSION.get(name.substring(dot + 1).toLowerCase(Locale.ROOT));
        return type != null && type.startsWith("text/") && !type.equals(HTML) ? type + "; charset=utf-8" : type;
    }

    private record Entry(String type, String source) {
        /** Decides between types that claim one extension; {@code video/mp4} plays, {@code application/mp4} downloads. */
        int rank() {
            int kind = type.startsWith("video/") ? 2 : type.startsWith("application/") ? 0 : 1;
            boolean generic = type.equals("application/octet-stream");
            return generic ? -1 : 100 * SOURCES.indexOf(source) + (type.contains("/x-") ? 0 : 10) + kind;
        }
    }

    private static Map<String, String> load() {
        Map<String, Entry> best = new HashMap<>();
        try (InputStream in = MediaTypes.class.getResourceAsStream(TABLE)) {
            if (in == null) {
                throw new IllegalStateException("the bundle lacks " + TABLE);
            }
            PlainJson.readObject(in.readAllBytes()).forEach((type, value) -> {
                if (value instanceof Map<?, ?> fields && fields.get("extensions") instanceof List<?> extensions) {
                    Entry entry = new Entry(type, Objects.toString(fields.get("source"), ""));
                    for (Object extension : extensions) {
                        best.merge(
                                extension.toString(), entry, (old, other) -> other.rank() > old.rank() ? other : old);
                    }
                }
            });
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read " + TABLE, e);
        }
        Map<String, String> types = new HashMap<>();
        best.forEach((extension, entry) -> types.put(extension, entry.type()));
        types.putAll(PREFERRED);
        return Map.copyOf(types);
    }
}
