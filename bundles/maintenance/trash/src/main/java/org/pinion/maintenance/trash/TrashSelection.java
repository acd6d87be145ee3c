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
package org.pinion.maintenance.trash;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.internal.ClaimHistory;
import org.pinion.toolkit.text.ReportTexts;

/** Finds the pins and the claims that the arguments of a command name. For one thread at a time; blocks. */
record TrashSelection(TrashScope scope, PinState state, Function<String, Cid> paths) {
    private static final int MAX_NAMED = 5;
    private static final int MAX_CLAIMS = 1_000;
    private static final String S3 = "s3://";

    /**
     * What an argument names.
     *
     * @param pins opens the removed pins
     * @param claims null for none
     */
    record Target(Supplier<Cursor<TrashedPin>> pins, ClaimHistory.@Nullable Selection claims) {
        static Target of(TrashedPin pin) {
            return new Target(() -> Cursor.of(List.of(pin)), null);
        }

        static Target of(ClaimHistory.Selection claims) {
            return new Target(Cursor::empty, claims);
        }
    }

    /** An argument as a label or a prefix. Only objects have a URL of S3. */
    private record Label(String text, ClaimHistory.Selection exact, boolean isUrl) {
        Optional<String> prefix(boolean addsSlash) {
            if (text.endsWith("*")) {
                return Optional.of(text.substring(0, text.length() - 1));
            }
            return text.endsWith("/")
                    ? Optional.of(text)
                    : Optional.of(text + "/").filter(any -> addsSlash);
        }
    }

    private Label label(String argument, Predicate<String> kinds) {
        boolean isUrl = argument.startsWith(S3);
        String text = isUrl ? argument.substring(S3.length()) : argument;
        if (text.isEmpty()) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "an argument is empty; give a CID or a name");
        }
        return new Label(
                text,
                scope.claims(kinds.and(kind -> !isUrl || !scope.isPin(kind))).withLabel(text, false),
                isUrl);
    }

    /** Everything that the command's filter selects. */
    Target all() {
        TrashFilter filter = scope.pins();
        return new Target(
                () -> filter == null ? Cursor.empty() : scope.cluster().all(filter), recent(scope.claims()));
    }

    /** Without a time, a selection of many goes back as far as the trash does. */
    private ClaimHistory.Selection recent(ClaimHistory.Selection selection) {
        return selection.sinceMillis() == Long.MIN_VALUE ? selection.notBefore(scope.retainedSinceMillis()) : selection;
    }

    /**
     * The pins or claims with some CIDs, paths, URLs, names or prefixes. A name is that of something in the trash, never of a pin in the pin set.
     *
     * @param isErasing whether overwritten content counts, and a prefix has to be written as one
     * @throws ClusterException if an argument names nothing in the trash, or is ambiguous
     */
    List<Target> resolve(List<String> arguments, boolean isErasing) {
        Map<Cid, TrashedPin> byCid = scope.pins() == null
                ? Map.of()
                : scope.cluster()
                        .lookup(arguments.stream()
                                .flatMap(argument -> cid(argument).stream())
                                .toList());
        return arguments.stream()
                .distinct()
                .map(argument -> cid(argument)
                        .flatMap(cid -> byCid(argument, cid, byCid.get(cid), isErasing))
                        .orElseGet(() -> named(argument, isErasing)))
                .toList();
    }

    private static Optional<Cid> cid(String argument) {
        return path(argument).flatMap(IpfsPath::bareCid);
    }

    private static Optional<IpfsPath> path(String argument) {
        try {
            return ContentReferences.parseExplicit(argument);
        } catch (IllegalArgumentException name) {
            return Optional.empty();
        }
    }

    private Optional<Target> byCid(String argument, Cid cid, @Nullable TrashedPin removed, boolean isErasing) {
        ClaimHistory.Selection claims = scope.claims().withCid(cid);
        TrashFilter filter = scope.pins();
        if (removed != null && filter != null) {
            // Content whose key has been overwritten can still return as a pin.
            if (isErasing || !filter.leavesToClaims(removed.pin()) || !hasFreeClaim(claims)) {
                return Optional.of(pinOrVersion(argument, removed, isErasing));
            }
        }
        List<Claim> ended = scope.ended(claims, isErasing).take(MAX_CLAIMS);
        if (!isErasing) {
            requireOnePlace(argument, ended);
        }
        return ended.isEmpty() ? Optional.empty() : Optional.of(Target.of(claims));
    }

    private boolean hasFreeClaim(ClaimHistory.Selection claims) {
        return !scope.undo(claims)
                .filter(step -> step.action() == ClaimHistory.Action.RESTORE)
                .take(1)
                .isEmpty();
    }

    /** A version that a newer one has displaced returns through its claim, or else it would become the operator's pin. */
    private Target pinOrVersion(String argument, TrashedPin removed, boolean isErasing) {
        OwnerMarks marks = OwnerMarks.of(removed.pin());
        ClaimHistory.Selection claims = scope.claims().withCid(removed.pin().cid());
        List<Claim> ended = isErasing || marks.operators() != null
                ? List.of()
                : scope.ended(claims, false).take(2);
        boolean isVersion = ended.size() == 1
                && scope.isPin(ended.get(0))
                && scope.hasCurrent(ended.get(0).id().kind())
                && wasReplaced(ended.get(0))
                && marks.listed().equals(List.of(ended.get(0).id()));
        return isVersion ? Target.of(claims) : whole(argument, removed);
    }

    private static Target whole(String argument, TrashedPin found) {
        if (found.pin().type() == PinType.SHARD || found.pin().type() == PinType.CLUSTER_DAG) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, argument + " is a part of sharded content; name the content's own CID");
        }
        return Target.of(found);
    }

    private Target named(String argument, boolean isErasing) {
        Optional<Cid> cid = cid(argument);
        if (scope.coversAll() && cid.filter(state::contains).isPresent()) {
            throw new ClusterException(ErrorCode.NOT_FOUND, argument + " is pinned, so it is not in the trash");
        }
        Label label = label(argument, any -> true);
        // Names come first, because the versions of a followed name are named by its /ipns/ path.
        Optional<Target> found = label.text.endsWith("/") ? Optional.empty() : exactly(argument, label, isErasing);
        if (found.isEmpty() && cid.isEmpty() && path(argument).isPresent()) {
            return resolve(List.of(paths.apply(argument).toString()), isErasing).get(0);
        }
        return found.or(() -> label.prefix(!isErasing).flatMap(prefix -> below(label, prefix, isErasing)))
                // A peer may keep content that no trash has, so the erasure of a CID is checked all the same.
                .or(() -> cid.filter(any -> isErasing)
                        .map(root -> Target.of(new TrashedPin(Pin.of(root, PinOptions.NONE), 0, 0, -1, List.of()))))
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        "the trash has no pin with the CID or name \"" + argument + "\"" + scope.doubts()
                                + "; \"trash ls\" lists what it has"));
    }

    private Optional<Target> exactly(String argument, Label label, boolean isErasing) {
        TrashFilter filter = scope.pins();
        List<TrashedPin> pins = filter == null || label.isUrl
                ? List.of()
                : scope.cluster()
                        .latest(filter.withName(label.text, true), MAX_NAMED + 1)
                        .pins();
        List<Claim> claims = scope.ended(label.exact, isErasing).take(MAX_CLAIMS);
        List<Claim> labelled =
                claims.stream().filter(claim -> !scope.isPin(claim)).toList();
        if (!labelled.isEmpty()) {
            requireOnePlace(argument, claims, !pins.isEmpty());
            return Optional.of(Target.of(label.exact));
        }
        if (pins.size() == 1) {
            return Optional.of(pinOrVersion(argument, pins.get(0), isErasing));
        }
        List<Claim> versions = claims.stream()
                .filter(claim -> scope.hasCurrent(claim.id().kind()) && !wasReplaced(claim))
                .toList();
        if (!isErasing && versions.size() > 1) {
            // All versions of a name that was removed return together.
            requireOnePlace(argument, versions);
            return Optional.of(
                    Target.of(label.exact.withKinds(Set.of(versions.get(0).id().kind()))));
        }
        List<Claim> recent = claims.stream()
                .filter(claim -> claim.endedAt().toEpochMilli() >= scope.retainedSinceMillis())
                .toList();
        List<Cid> cids = (pins.isEmpty()
                        ? recent.stream().map(Claim::cid)
                        : pins.stream().map(found -> found.pin().cid()))
                .distinct()
                .toList();
        if (cids.size() > 1) {
            throw ambiguous(argument, cids);
        }
        requireOnePlace(argument, recent);
        return cids.stream().findFirst().map(only -> Target.of(label.exact.withCid(only)));
    }

    static boolean wasReplaced(Claim claim) {
        ClaimEnd end = claim.end();
        return end != null && end.reason() == ClaimEnd.Reason.REPLACED;
    }

    private static ClusterException ambiguous(String name, List<Cid> cids) {
        return new ClusterException(
                ErrorCode.BAD_REQUEST,
                "several pins in the trash have the name \"" + name + "\"; give one of their CIDs, latest unpin first: "
                        + cids.stream().limit(MAX_NAMED).map(Cid::toString).collect(Collectors.joining(", "))
                        + (cids.size() > MAX_NAMED ? ", and more" : ""));
    }

    private Optional<Target> below(Label label, String prefix, boolean isErasing) {
        ClaimHistory.Selection all = label.exact.withLabel(prefix, true);
        ClaimHistory.Selection claims = isErasing ? all : recent(all);
        TrashFilter filter = label.isUrl ? null : scope.pins();
        Supplier<Cursor<TrashedPin>> pins = () -> filter == null
                ? Cursor.empty()
                : scope.cluster()
                        .all(filter.name().isEmpty() ? filter.withName(prefix, false) : filter)
                        .filter(found -> found.pin().options().name().startsWith(prefix));
        return scope.ended(claims, isErasing).take(1).isEmpty()
                        && pins.get().take(1).isEmpty()
                ? Optional.empty()
                : Optional.of(new Target(pins, claims));
    }

    /**
     * The labels that a restore to a time puts back, with one of their claims.
     *
     * @throws ClusterException if an argument names no bucket, key, prefix or name, or those of several users
     */
    Map.Entry<ClaimHistory.Selection, Claim> place(String argument) {
        Label label = label(argument, scope::hasCurrent);
        ClaimHistory.Selection below = label.exact.withLabel(label.prefix(true).orElseThrow(), true);
        List<Claim> exact =
                label.text.endsWith("/") ? List.of() : scope.ledger().samples(label.exact);
        // A key is meant even if it also begins other keys, but a pin must not hide the bucket of its name.
        boolean isKey = exact.stream().anyMatch(claim -> !scope.isPin(claim));
        List<Claim> others = isKey ? List.of() : scope.ledger().samples(below);
        if (!exact.isEmpty()) {
            others = others.stream().filter(claim -> !scope.isPin(claim)).toList();
        }
        List<Claim> all = Stream.concat(exact.stream(), others.stream()).toList();
        if (all.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "\"" + argument
                            + "\" is no bucket, key, prefix or name with versions that the cluster has a record of"
                            + scope.doubts()
                            + "; \"trash ls\" lists what was deleted");
        }
        requireOnePlace(argument, all);
        Claim sample = all.get(0);
        return Map.entry(
                (exact.isEmpty() ? below : label.exact)
                        .withKinds(Set.of(sample.id().kind())),
                sample);
    }

    private static void requireOnePlace(String argument, List<Claim> claims) {
        requireOnePlace(argument, claims, false);
    }

    private static void requireOnePlace(String argument, List<Claim> claims, boolean isAlsoPin) {
        List<String> choices = Stream.concat(
                        claims.stream()
                                .map(claim -> "--kind " + claim.id().kind()
                                        + (claim.user().isEmpty() ? " --operator" : " --user " + claim.user())),
                        Stream.of("--kind " + TrashScope.PIN).filter(any -> isAlsoPin))
                .distinct()
                .toList();
        if (choices.size() > 1) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "\"" + argument + "\" is ambiguous; add one of these: " + ReportTexts.firstOf(choices, MAX_NAMED));
        }
    }
}
