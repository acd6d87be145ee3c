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
package org.pinion.api.content;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.ContentResolver.Resolved;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.toolkit.internal.PinNames;
import org.pinion.toolkit.internal.SiteNames;
import org.pinion.toolkit.internal.VersionedName;

/** Replaces the name of a pin or a site in a reference by its CID. Any thread that may block on the disk. */
final class ContentNames {
    private static final int MAX_CANDIDATES = 10;
    private static final Pattern NUMBERED = Pattern.compile("(.+)@(v[0-9]+)", Pattern.DOTALL);
    /** The newest candidates are chosen among that many. */
    private static final int MAX_SORTED = 10_000;

    /** Bounds the lookups for one reference: a pin's name can be given if it has fewer slashes than this. */
    private static final int MAX_NAME_SEGMENTS = 32;

    private final CallerPart<PinIndexes> pins;
    private final Part<ClusterNames> sites;
    private final Part<PinNames> pinNames;

    ContentNames(Parts parts) {
        pins = new CallerPart<>(parts, PinIndexes.class);
        sites = parts.of(ClusterNames.class);
        pinNames = parts.of(PinNames.class);
    }

    /** A name cannot hide a CID or a URL, but it comes before the forms that are guesses, such as a URL without its scheme. */
    Resolved resolve(String text, Caller caller) {
        return explicit(text)
                .map(path -> new Resolved(path, ""))
                .or(() -> byName(text, caller))
                .orElseGet(() -> new Resolved(pasted(text), ""));
    }

    static Optional<IpfsPath> explicit(String text) {
        if (text.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the path is empty; give a CID, a path, a URL, or the name of a pin or a site");
        }
        try {
            return ContentReferences.parseExplicit(text);
        } catch (IllegalArgumentException e) {
            String kind = text.startsWith("/ipns/") || text.startsWith("ipns:") ? "IPNS" : "IPFS";
            String reason = e.getCause() == null ? e.getMessage() : e.getCause().getMessage();
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    ContentReferences.quote(text) + " is not a valid " + kind + " path: " + reason,
                    e);
        }
    }

    private static IpfsPath pasted(String text) {
        try {
            return ContentReferences.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    ContentReferences.resemblesCid(text)
                            ? e.getMessage() + "; it is not the name of a pin or a site either"
                            : ContentReferences.quote(text)
                                    + " begins with neither a CID nor the name of a pin or a site;"
                                    + " \"pin ls\" and \"names ls\" list them",
                    e);
        }
    }

    /** A pin's name may contain slashes, so the longest prefix that is a name wins. */
    Optional<Resolved> byName(String text, Caller caller) {
        List<String> segments = List.of(text.split("/", MAX_NAME_SEGMENTS + 1));
        for (int count = Math.min(segments.size(), MAX_NAME_SEGMENTS); count > 0; count--) {
            String name = String.join("/", segments.subList(0, count));
            Optional<Cid> root = name.isEmpty() ? Optional.empty() : root(name, caller);
            if (root.isPresent()) {
                return Optional.of(new Resolved(IpfsPath.parse(root.get() + text.substring(name.length())), name));
            }
        }
        return Optional.empty();
    }

    private Optional<Cid> root(String name, Caller caller) {
        Optional<Cid> live = liveVersion(name, caller);
        List<Pin> named = pinsNamed(name, caller)
                .filter(pin -> live.isEmpty() || !(pin.cid().equals(live.get()) || isVersion(pin, name)))
                .take(MAX_SORTED);
        if (named.isEmpty()) {
            return live;
        }
        if (live.isEmpty() && named.size() == 1) {
            return Optional.of(named.get(0).cid());
        }
        String candidates = Stream.concat(
                        live.stream().map(cid -> cid + " (the site's live version)"),
                        named.stream()
                                .sorted(Comparator.comparing(
                                                (Pin pin) -> Objects.requireNonNullElse(pin.timestamp(), Instant.MIN))
                                        .reversed())
                                .limit(MAX_CANDIDATES)
                                .map(ContentNames::withDate))
                .collect(Collectors.joining(", "));
        throw new ClusterException(
                ErrorCode.BAD_REQUEST,
                (live.isEmpty() ? "several pins" : "a site and other content") + " are named "
                        + ContentReferences.quote(name)
                        + "; give one of their CIDs instead: " + candidates
                        + (named.size() > MAX_CANDIDATES ? " and more" : ""));
    }

    /**
     * The live version of the caller's own name. Without one, the plain pins of that name and the live versions of others, or else the version
     * that a text such as {@code report@v2} names.
     */
    private Cursor<Pin> pinsNamed(String name, Caller caller) {
        List<PinNames.KeptVersion> versions = versions(name, caller);
        Set<Cid> kept = versions.stream().map(version -> version.pin().cid()).collect(Collectors.toSet());
        Map<Cid, Pin> found = new LinkedHashMap<>();
        versions.stream()
                .filter(PinNames.KeptVersion::current)
                .forEach(live -> found.put(live.pin().cid(), live.pin()));
        if (!found.isEmpty() && versions.get(0).user().equals(userOf(caller))) {
            return Cursor.of(found.values());
        }
        pins.get(caller)
                .named(name)
                .filter(pin ->
                        versions.isEmpty() || !(kept.contains(pin.cid()) || VersionedName.isVersionOf(pin, name)))
                .take(MAX_SORTED)
                .forEach(pin -> found.put(pin.cid(), pin));
        Matcher numbered = NUMBERED.matcher(name);
        if (found.isEmpty() && numbered.matches()) {
            versions(numbered.group(1), caller).stream()
                    .filter(version -> version.labels().contains(numbered.group(2)))
                    .forEach(version -> found.put(version.pin().cid(), version.pin()));
        }
        return Cursor.of(found.values());
    }

    /** The caller's own name comes before those of other users. */
    private List<PinNames.KeptVersion> versions(String name, Caller caller) {
        PinNames service = pinNames.now();
        List<PinNames.KeptVersion> all =
                service == null || caller.kind() == Caller.Kind.ANONYMOUS ? List.of() : service.named(name);
        String user = userOf(caller);
        List<PinNames.KeptVersion> own =
                all.stream().filter(version -> version.user().equals(user)).toList();
        return own.isEmpty() && caller.seesAllPins() ? all : own;
    }

    private static String userOf(Caller caller) {
        return caller.kind() == Caller.Kind.USER ? caller.user() : "";
    }

    private static String withDate(Pin pin) {
        Instant added = pin.timestamp();
        return pin.cid() + (added == null ? "" : " (added " + added.truncatedTo(ChronoUnit.SECONDS) + ")");
    }

    /** Empty unless the name is that of a site which the caller may see. */
    Optional<Cid> liveVersion(String name, Caller caller) {
        String site = SiteNames.qualify(name, caller);
        return Optional.ofNullable(caller.seesName(site) ? sites.now() : null)
                .flatMap(all -> all.find(site))
                .map(live -> IpfsPath.parse(live.path()).root());
    }

    /** The pin's own marks decide, because a released version stays in the pin set for a moment after its record has ended. */
    private static boolean isVersion(Pin pin, String site) {
        return OwnerMarks.of(pin).listed().stream()
                .filter(owner -> owner.kind().equals(OwnerMarks.UNLISTED_VERSIONS.kind()))
                .anyMatch(owner -> owner.id().isEmpty() || owner.id().startsWith(site + "/"));
    }
}
