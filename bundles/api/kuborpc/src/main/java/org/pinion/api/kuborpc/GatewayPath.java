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
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.DataModel;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.multiformats.Cid;

/** The content path of a gateway request, {@code /ipfs/<cid>/name/name}, and where it leads. For one thread. */
final class GatewayPath {
    private final String text;
    private final List<String> names;
    private final List<Cid> roots = new ArrayList<>();
    private boolean insideBlock;

    /**
     * Parses a decoded path. Dot segments and slashes that were percent-encoded are resolved here, but never across the CID:
     * the URL would then show one root and deliver another.
     */
    GatewayPath(String decoded) {
        String[] parts = decoded.split("/", 4);
        if (parts.length >= 2 && parts[1].equals("ipns")) {
            throw new GatewayException(
                    501, "the embedded IPFS node has no /ipns; resolve the name elsewhere and use /ipfs/<cid>");
        }
        if (parts.length < 2 || !parts[1].equals("ipfs")) {
            throw new GatewayException(404, "404 page not found");
        }
        if (parts.length < 3 || parts[2].isEmpty()) {
            throw invalid(decoded, "path does not have enough components");
        }
        try {
            roots.add(Cid.parse(parts[2]));
        } catch (IllegalArgumentException e) {
            throw invalid(decoded, "invalid cid: " + e.getMessage());
        }
        text = GatewayRedirects.clean(decoded);
        if (!(text + "/").startsWith("/ipfs/" + parts[2] + "/")) {
            throw invalid(decoded, "\"..\" leads above the CID");
        }
        List<String> segments = List.of(text.split("/", 0));
        names = segments.subList(3, segments.size());
    }

    private static GatewayException invalid(String path, String reason) {
        return new GatewayException(400, "invalid path \"" + path + "\": " + reason);
    }

    /** Follows the names through directories and through the values in blocks; returns the last block on the way. */
    Cid follow(BlockSource blocks) throws IOException {
        UnixFsReader reader = new UnixFsReader(blocks);
        Cid at = roots.get(0);
        int next = 0;
        while (next < names.size()) {
            if (at.codec() == Cid.DAG_PB || at.codec() == Cid.RAW) {
                try {
                    at = reader.resolve(at, names.get(next++));
                } catch (NoSuchEntryException e) {
                    throw missing(String.valueOf(e.getMessage()));
                }
            } else {
                Object value = BlockValues.decode(at.codec(), blocks.get(at));
                while (!(value instanceof Cid) && next < names.size()) {
                    String name = names.get(next++);
                    if (!DataModel.has(value, name)) {
                        throw missing("no link named \"" + name + "\" under " + at);
                    }
                    value = DataModel.get(value, name);
                }
                if (!(value instanceof Cid link)) {
                    insideBlock = true;
                    return at;
                }
                at = link;
            }
            roots.add(at);
        }
        return at;
    }

    private GatewayException missing(String reason) {
        return new GatewayException(404, "failed to resolve " + text + ": " + reason);
    }

    /** The path in its clean form. */
    String text() {
        return text;
    }

    List<String> names() {
        return names;
    }

    /** The last name; empty if the path has none. */
    String lastName() {
        return names.isEmpty() ? "" : names.get(names.size() - 1);
    }

    /** The blocks that the names lead to, from the first CID on. */
    List<Cid> roots() {
        return roots;
    }

    /** Whether {@link #follow} ended at a value inside a block instead of at a link. */
    boolean endsInsideBlock() {
        return insideBlock;
    }
}
