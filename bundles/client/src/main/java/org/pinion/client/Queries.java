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
package org.pinion.client;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.unixfs.DirectoryLimits;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.adder.AddAttributes;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;

/** Options as query parameters, with the names and the order of the reference's client. */
final class Queries {
    private Queries() {}

    static String of(PinOptions options) {
        StringBuilder out = new StringBuilder(200);
        add(out, "expire-at", options.expireAt());
        options.metadata().forEach((key, value) -> add(out, "meta-" + key, value));
        add(out, "mode", options.mode().text());
        add(out, "name", options.name());
        if (!options.origins().isEmpty()) {
            add(out, "origins", joined(options.origins()));
        }
        add(out, "pin-update", options.pinUpdate());
        add(out, "replication-max", options.replicationMax());
        add(out, "replication-min", options.replicationMin());
        add(out, "shard-size", Long.toUnsignedString(options.shardSize()));
        add(out, "user-allocations", joined(options.userAllocations()));
        return out.toString();
    }

    static String of(AddParams params) {
        StringBuilder out = new StringBuilder(of(params.pin()));
        add(out, "chunker", params.chunker());
        add(out, "cid-version", params.cidVersion());
        add(out, "format", params.format());
        add(out, "hash", params.hash());
        add(out, "hidden", params.hidden());
        if (params.inlineLimitBytes() > 0) {
            // not in the reference, so only where it is wanted
            add(out, "inline", "true");
            add(out, "inline-limit", params.inlineLimitBytes());
        }
        add(out, "layout", params.layout());
        add(out, "local", params.local());
        add(out, "no-pin", params.noPin());
        add(out, "nocopy", params.noCopy());
        add(out, "progress", params.progress());
        add(out, "raw-leaves", params.rawLeaves());
        add(out, "recursive", "true");
        add(out, "shard", params.shard());
        add(out, "stream-channels", "true");
        add(out, "wrap-with-directory", params.wrap());
        ours(out, params);
        return out.toString();
    }

    /** What the reference does not know, where it is not as usual. */
    private static void ours(StringBuilder out, AddParams params) {
        AddParams usual = AddParams.DEFAULT;
        if (!params.emptyFolders()) {
            add(out, "empty-dirs", "false");
        }
        if (params.maxFileLinks() != usual.maxFileLinks()) {
            add(out, "max-file-links", params.maxFileLinks());
        }
        if (params.hamtThresholdBytes() != usual.hamtThresholdBytes()) {
            add(out, "hamt-threshold", params.hamtThresholdBytes());
        }
        DirectoryLimits folders = params.directories();
        if (!folders.equals(usual.directories())) {
            add(out, "hamt-estimate", folders.estimate().name().toLowerCase(Locale.ROOT));
            add(out, "max-directory-links", folders.maxLinks());
            add(out, "max-hamt-fanout", folders.fanout());
        }
        AddAttributes kept = params.attributes();
        if (!kept.isEmpty()) {
            add(out, "preserve-mode", kept.preserveMode());
            add(out, "preserve-mtime", kept.preserveMtime());
            of(kept.fixed()).forEach((name, value) -> add(out, name.equals("mode") ? "file-mode" : name, value));
        }
    }

    /** Mode and time of change with the names that Kubo's clients give them; empty when there are none. */
    static Map<String, String> of(FileAttributes attributes) {
        Map<String, String> all = new LinkedHashMap<>();
        if (attributes.mode() != UnixFsNode.ABSENT) {
            all.put("mode", "0" + Long.toOctalString(attributes.mode()));
        }
        UnixFsNode.Mtime mtime = attributes.mtime();
        if (mtime != null) {
            all.put("mtime", Long.toString(mtime.seconds()));
            all.put("mtime-nsecs", Integer.toString(mtime.nanos()));
        }
        return all;
    }

    /** Conditions and a page of a list. */
    static String of(PinQuery query, Page page) {
        StringBuilder out = new StringBuilder(100);
        add(out, "name", query.name());
        if (!query.namePrefix().isEmpty()) {
            add(out, "name-prefix", query.namePrefix());
        }
        query.metadata().forEach((key, value) -> add(out, "meta-" + key, value));
        add(out, "created-after", query.createdFrom());
        add(out, "created-before", query.createdBefore());
        if (!query.types().isEmpty()) {
            add(out, "type", query.types().stream().map(PinType::text).collect(Collectors.joining(",")));
        }
        add(out, "after", page.after());
        if (page.limit() > 0) {
            add(out, "limit", page.limit());
        }
        return out.toString();
    }

    /** Conditions and a search. */
    static String of(PinQuery query, SearchText text) {
        StringBuilder out = new StringBuilder(of(query, Page.ALL));
        if (!text.text().isEmpty()) {
            add(out, "search", text.text());
        }
        return out.toString();
    }

    private static String joined(List<?> values) {
        return values.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    /** Appends a parameter, unless its value is null. */
    private static void add(StringBuilder out, String name, @Nullable Object value) {
        if (value != null) {
            out.append(out.length() == 0 ? "" : "&")
                    .append(ClusterClient.encode(name))
                    .append('=')
                    .append(ClusterClient.encode(value.toString()));
        }
    }
}
