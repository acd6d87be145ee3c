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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DataModel;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * A path to content.
 *
 * @param text as it was given
 * @param namespace {@code /ipfs/}, where the names in a dag-pb node are those of its links, or {@code /ipld/}, where they
 *     are its fields
 * @param root where it begins
 * @param multibase how its CID is written
 * @param names what is followed from there
 */
record ContentPath(String text, String namespace, Cid root, char multibase, List<String> names) {
    private static final int MAX_CHARS = 16 << 10;

    /** Where a path ends: in a block, or at what {@code rest} names in it. */
    record End(Cid block, List<String> rest) {}

    /** {@code /ipfs/<cid>/a}, {@code ipfs://<cid>/a}, both also with {@code ipld}, or {@code <cid>/a}. */
    static ContentPath parse(String given) {
        if (given.length() > MAX_CHARS) {
            throw new KuboException("invalid path: it has more than " + MAX_CHARS + " characters");
        }
        String text = withoutScheme(given);
        if (text.startsWith("/ipns/")) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED,
                    "cannot resolve " + text
                            + ": the embedded IPFS node has no /ipns; resolve the name elsewhere and use"
                            + " /ipfs/<cid>");
        }
        boolean whole = text.startsWith("/");
        if (whole && !text.startsWith("/ipfs/") && !text.startsWith("/ipld/")) {
            throw new KuboException("invalid path \"" + text + "\": unknown namespace");
        }
        List<String> names = new ArrayList<>();
        for (String name : (whole ? text.substring(6) : text).split("/")) {
            if (!name.isEmpty()) {
                names.add(name);
            }
        }
        if (names.isEmpty()) {
            throw new KuboException("invalid path \"" + text + "\": path does not have enough components");
        }
        try {
            String cid = names.get(0);
            String namespace = whole ? text.substring(0, 6) : "/ipfs/";
            return new ContentPath(
                    given, namespace, Cid.parse(cid), cid.charAt(0), List.copyOf(names.subList(1, names.size())));
        } catch (IllegalArgumentException e) {
            throw new KuboException(
                    "invalid path \"" + text + "\": "
                            + (whole || names.size() > 1
                                    ? "invalid cid: " + e.getMessage()
                                    : "path does not have enough components"),
                    e);
        }
    }

    /** {@code ipfs://<cid>} and {@code ipfs:<cid>}, as browsers copy them, mean {@code /ipfs/<cid>}. */
    private static String withoutScheme(String text) {
        for (String scheme : new String[] {"ipfs:", "ipns:", "ipld:"}) {
            if (text.regionMatches(true, 0, scheme, 0, scheme.length())) {
                String rest = text.substring(scheme.length());
                return "/" + scheme.substring(0, 4) + "/" + (rest.startsWith("//") ? rest.substring(2) : rest);
            }
        }
        return text;
    }

    /** The CIDs that paths lead to; fails on the first that leads to none. */
    static List<Cid> resolve(List<String> texts, BlockSource blocks) throws IOException {
        List<ContentPath> paths = texts.stream().map(ContentPath::parse).toList();
        List<Cid> cids = new ArrayList<>();
        for (ContentPath path : paths) {
            cids.add(path.resolve(blocks));
        }
        return cids;
    }

    /** The CID that a path leads to. */
    static Cid resolve(String text, BlockSource blocks) throws IOException {
        return parse(text).resolve(blocks);
    }

    /** The block that the path leads to, or ends inside of, as in Kubo. */
    Cid resolve(BlockSource blocks) throws IOException {
        return end(blocks).block();
    }

    /** Follows the path through directories, and through the values in blocks. */
    End end(BlockSource blocks) throws IOException {
        Cid at = root;
        int next = 0;
        while (next < names.size()) {
            boolean isPb = at.codec() == Cid.DAG_PB;
            if (at.codec() == Cid.RAW || (isPb && namespace.equals("/ipfs/"))) {
                at = child(at, names.get(next++), blocks);
                continue;
            }
            int first = next;
            Object value = BlockValues.decode(at.codec(), blocks.get(at));
            while (!(value instanceof Cid) && next < names.size()) {
                String name = names.get(next++);
                // Kubo says "key not found" only of the last name, and not of the fields of dag-pb.
                if (!DataModel.has(value, name) && (next < names.size() || (isPb && value instanceof Map))) {
                    throw new KuboException("no link named \"" + name + "\" under " + at);
                }
                value = field(value, name);
            }
            if (!(value instanceof Cid link)) {
                return new End(at, names.subList(first, next));
            }
            at = link;
        }
        return new End(at, List.of());
    }

    private static Cid child(Cid parent, String name, BlockSource blocks) throws IOException {
        try {
            return new UnixFsReader(blocks).resolve(parent, name);
        } catch (NoSuchEntryException e) {
            throw new KuboException(String.valueOf(e.getMessage()), e);
        }
    }

    static @Nullable Object field(@Nullable Object value, String name) {
        try {
            return DataModel.get(value, name);
        } catch (IllegalArgumentException e) {
            throw new KuboException(String.valueOf(e.getMessage()), e);
        }
    }
}
