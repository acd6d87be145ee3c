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
package org.pinion.lists;

import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.TextFile;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;

/**
 * A text in a list that refers to content, or is meant to.
 *
 * @param path null if the text is no valid reference
 * @param error the reason for that; otherwise empty
 */
record ListedReference(String text, @Nullable IpfsPath path, String error) {
    private static final Pattern MISTYPED =
            Pattern.compile("(?:ipfs://|/ipfs/)?(?:Qm\\p{Alnum}{38,50}|baf[yk][a-z0-9]{40,70})(?:/.*)?");

    /** Reads a text that has to be one reference. */
    static ListedReference of(String text) {
        try {
            return TextFile.isMalformed(text)
                    ? new ListedReference(text, null, PinListReader.NOT_DECODED)
                    : new ListedReference(text, ContentReferences.parse(text), "");
        } catch (IllegalArgumentException e) {
            return new ListedReference(text, null, String.valueOf(e.getMessage()));
        }
    }

    /** Reads a text that may be anything; null unless all of it is a reference to content or a mistyped CID. */
    static @Nullable ListedReference find(String text) {
        if (!ContentReferences.resemblesCid(text) && !text.contains("ipns")) {
            return null;
        }
        ListedReference whole = of(text);
        return whole.isContent() || MISTYPED.matcher(text).matches() ? whole : null;
    }

    private boolean isContent() {
        return path != null
                && path.bareCid().filter(cid -> cid.codec() == Cid.LIBP2P_KEY).isEmpty();
    }

    /** Whether another reference is to the same content, or to a path below it. */
    boolean covers(ListedReference other) {
        IpfsPath inner = other.path;
        return path != null && inner != null && (canonical(inner) + "/").startsWith(canonical(path) + "/");
    }

    private static String canonical(IpfsPath path) {
        return path.namespace() == IpfsPath.Namespace.IPNS
                ? path.toString()
                : path.root().toV1() + (path.names().isEmpty() ? "" : "/" + String.join("/", path.names()));
    }
}
