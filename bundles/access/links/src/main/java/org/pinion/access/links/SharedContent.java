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
package org.pinion.access.links;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.guard.ReadGuard;
import org.pinion.toolkit.internal.ShareLinks;

/** Finds the content that a caller wants to share, and refuses that of others below the role manage. Any thread; blocks. */
final class SharedContent {
    private static final int MAX_LABEL_CHARS = 100;
    private static final int MAX_SOURCE_CHARS = 1024;

    private final Part<ContentResolver> resolver;
    private final Part<Pinset> pinset;
    private final Part<PinRequests> requests;
    private final Part<ObjectNames> objects;
    private final LinkOrigins origins;
    private final ReadGuard reads;

    /**
     * What a link would grant.
     *
     * @param origin the claim that keeps it now; null for a pin of the operator
     */
    record Found(ShareLinks.Grant grant, @Nullable Claim origin) {}

    SharedContent(LinkOrigins origins, Parts parts) {
        this.origins = origins;
        reads = new ReadGuard(parts);
        objects = parts.of(ObjectNames.class);
        resolver = parts.of(ContentResolver.class);
        pinset = parts.of(Pinset.class);
        requests = parts.of(PinRequests.class);
    }

    Found find(String reference, Caller caller) {
        if (caller.role().includes(Role.MANAGE) || !caller.seesAllPins()) {
            return findVisible(reference, caller);
        }
        // Reading the list of all pins is no right to hand out their content.
        Map<String, String> attributes = new HashMap<>(caller.attributes());
        attributes.remove(Caller.ALL_PINS);
        try {
            return findVisible(
                    reference,
                    new Caller(caller.kind(), caller.user(), caller.role(), caller.credential(), attributes));
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.NOT_FOUND) {
                throw e;
            }
            // This fails too unless the content is somebody else's.
            findVisible(reference, caller);
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    ContentReferences.quote(reference) + " is not yours, and only the role manage shares the content of"
                            + " others; ask its owner for a link",
                    e);
        }
    }

    private Found findVisible(String reference, Caller caller) {
        ContentResolver.Resolved found = resolver.get().resolve(reference, caller);
        IpfsPath source = found.path();
        if (source.namespace() == IpfsPath.Namespace.IPNS) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "a link cannot follow " + ContentReferences.quote(reference)
                            + "; give the name or the CID of a pin");
        }
        if (source.toString().length() > MAX_SOURCE_CHARS) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the path has " + source.toString().length() + " characters, and a link allows " + MAX_SOURCE_CHARS
                            + "; share a folder above it");
        }
        // The resolver finds only the names that the caller may see, but it accepts any CID.
        return grant(found.name().isEmpty() ? named(source, caller) : found, caller);
    }

    private Found grant(ContentResolver.Resolved found, Caller caller) {
        IpfsPath source = found.path();
        reads.require(caller, source.root());
        Cid cid = resolver.get().cid(source.toString(), caller);
        List<String> names = source.names();
        String user = caller.kind() == Caller.Kind.USER ? caller.user() : "";
        Claim origin = found.isObject()
                ? origins.object(user, found.name())
                        .filter(claim -> claim.cid().equals(cid)
                                || (claim.type() == Claim.Type.EMPTY && cid.equals(ObjectNames.EMPTY)))
                        .orElseThrow(() -> new ClusterException(
                                ErrorCode.UNAVAILABLE,
                                "this peer has not stored the current version of "
                                        + ContentReferences.quote(found.name())
                                        + " yet; try again, or use another peer"))
                : origins.choose(source.root(), user, found.name()).orElse(null);
        return new Found(
                new ShareLinks.Grant(cid, source, label(names.isEmpty() ? found.name() : names.get(names.size() - 1))),
                origin);
    }

    /** A path with the name under which the caller has its root. */
    private ContentResolver.Resolved named(IpfsPath source, Caller caller) {
        Cid root = source.root();
        Pinset visible = caller.seesAllPins()
                ? pinset.get()
                : requests.get().view(caller).service(Pinset.class);
        Optional<Pin> pin = visible.get(root).filter(any -> origins.isKept(root));
        ObjectNames buckets = objects.now();
        boolean mayBeObject = source.names().isEmpty()
                && pin.map(one -> OwnerMarks.isOwnedOnlyBy(one, LinkOrigins.OBJECT))
                        .orElse(true);
        List<ObjectNames.Entry> equal =
                buckets != null && mayBeObject ? buckets.withCid(caller, root).take(1) : List.of();
        if (!equal.isEmpty()) {
            return new ContentResolver.Resolved(source, equal.get(0).name(), true);
        }
        return pin.map(one -> new ContentResolver.Resolved(source, one.options().name()))
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        root + " is not one of the pins that \"pin ls\" shows you; for a file inside a pin,"
                                + " give the pin's name or CID and the path below it"));
    }

    /** One segment of a URL that no browser normalizes. A long name keeps its end, whose extension decides the media type. */
    static String label(String name) {
        String last = name.substring(name.lastIndexOf('/') + 1)
                .replaceAll("[\\p{Cntrl}\\\\]", "_")
                .strip();
        int excess = last.codePointCount(0, last.length()) - MAX_LABEL_CHARS;
        String label = excess > 0 ? last.substring(last.offsetByCodePoints(0, excess)) : last;
        return label.matches("\\.{0,2}") ? "shared" : label;
    }
}
