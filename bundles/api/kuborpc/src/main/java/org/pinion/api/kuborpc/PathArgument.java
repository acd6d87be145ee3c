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
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.KuboCodecs;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.ResolvedPath;
import org.pinion.ipld.multiformats.Cid;

/** Parses and resolves the path arguments of commands, with Kubo's errors. */
final class PathArgument {
    private static final int MAX_CHARS = 16 << 10;

    private PathArgument() {}

    /** Accepts {@code /ipfs/<cid>/a}, {@code ipfs://<cid>/a}, both also with {@code ipld} or {@code ipns}, and {@code <cid>/a}. */
    static IpfsPath parse(String given) {
        if (given.length() > MAX_CHARS) {
            throw new KuboApiException("invalid path: it has more than " + MAX_CHARS + " characters");
        }
        String text = withoutScheme(given);
        try {
            return IpfsPath.parse(text);
        } catch (InvalidPathException e) {
            throw new KuboApiException(String.valueOf(e.getMessage()), e);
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

    /** The CIDs that paths lead to; they come from {@link KuboCall#paths}. */
    static List<Cid> resolve(List<IpfsPath> paths, BlockSource blocks) throws IOException {
        List<Cid> cids = new ArrayList<>();
        for (IpfsPath path : paths) {
            cids.add(follow(path, blocks).target());
        }
        return cids;
    }

    /** The block that a path leads to, or ends inside of, as in Kubo. */
    static Cid resolve(IpfsPath path, BlockSource blocks) throws IOException {
        return follow(path, blocks).target();
    }

    static ResolvedPath follow(IpfsPath path, BlockSource blocks) throws IOException {
        try {
            return KuboCodecs.resolver(blocks).resolve(path);
        } catch (NoSuchEntryException e) {
            throw new KuboApiException(
                    e.isLastKey() ? "key not found: \"" + e.name() + "\"" : String.valueOf(e.getMessage()), e);
        }
    }
}
