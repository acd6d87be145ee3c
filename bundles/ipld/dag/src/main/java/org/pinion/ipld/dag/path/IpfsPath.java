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
package org.pinion.ipld.dag.path;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/**
 * A content path: a namespace, a root and the names to follow from it, as in {@code /ipfs/<cid>/a/b}. Empty segments are
 * ignored. Immutable.
 *
 * @spec https://specs.ipfs.tech/http-gateways/path-gateway/ "Content resolution"
 */
public final class IpfsPath {
    private static final String TOO_SHORT = "path does not have enough components";

    private final Namespace namespace;
    private final String rootText;
    private final @Nullable Cid root;
    private final List<String> names;

    /** The first segment of a path. */
    public enum Namespace {
        /** The root is a CID. In a dag-pb node, a name selects a link or a directory entry. */
        IPFS("/ipfs/"),
        /** The root is a CID. A dag-pb node is a map like any other, with the fields {@code Data} and {@code Links}. */
        IPLD("/ipld/"),
        /** The root is an IPNS name or a DNSLink domain. */
        IPNS("/ipns/");

        private final String prefix;

        Namespace(String prefix) {
            this.prefix = prefix;
        }

        /** The segment with both slashes, such as {@code /ipfs/}. */
        public String prefix() {
            return prefix;
        }
    }

    private IpfsPath(Namespace namespace, String rootText, @Nullable Cid root, List<String> names) {
        this.namespace = namespace;
        this.rootText = rootText;
        this.root = root;
        this.names = List.copyOf(names);
    }

    /**
     * Parses a path. Without a leading slash it is in the namespace {@code /ipfs/}. {@code .} and {@code ..} are ordinary
     * names, because a directory can have such entries.
     *
     * @throws InvalidPathException if the namespace is unknown, or the root is missing or is not the CID that it must be
     */
    public static IpfsPath parse(String text) {
        List<String> segments = segments(text, false);
        if (text.startsWith("/")) {
            return absolute(text, segments);
        }
        if (segments.isEmpty()) {
            throw new InvalidPathException(text, TOO_SHORT, null);
        }
        try {
            return of(Namespace.IPFS, segments);
        } catch (IllegalArgumentException e) {
            throw new InvalidPathException(text, segments.size() == 1 ? TOO_SHORT : invalidCid(e), e);
        }
    }

    /**
     * Parses an absolute path after resolving its {@code .} and {@code ..} segments, which can replace the root.
     *
     * @throws InvalidPathException as {@link #parse} does, and if the leading slash is missing
     */
    public static IpfsPath parseNormalized(String text) {
        return absolute(text, text.startsWith("/") ? segments(text, true) : List.of());
    }

    /** Returns any slash-separated path as an absolute one without empty and dot segments. A trailing slash is kept. */
    public static String normalize(String path) {
        List<String> segments = segments(path, true);
        return "/" + String.join("/", segments) + (path.endsWith("/") && !segments.isEmpty() ? "/" : "");
    }

    /** Returns the non-empty segments of a slash-separated path. */
    public static List<String> split(String path) {
        return List.copyOf(segments(path, false));
    }

    private static List<String> segments(String text, boolean resolveDots) {
        List<String> segments = new ArrayList<>();
        for (String segment : text.split("/", -1)) {
            if (resolveDots && segment.equals("..")) {
                if (!segments.isEmpty()) {
                    segments.remove(segments.size() - 1);
                }
            } else if (!segment.isEmpty() && !(resolveDots && segment.equals("."))) {
                segments.add(segment);
            }
        }
        return segments;
    }

    private static IpfsPath absolute(String text, List<String> segments) {
        if (segments.size() < 2) {
            throw new InvalidPathException(text, TOO_SHORT, null);
        }
        Namespace namespace = switch (segments.get(0)) {
            case "ipfs" -> Namespace.IPFS;
            case "ipld" -> Namespace.IPLD;
            case "ipns" -> Namespace.IPNS;
            default -> throw new InvalidPathException(text, "unknown namespace: \"" + segments.get(0) + "\"", null);
        };
        try {
            return of(namespace, segments.subList(1, segments.size()));
        } catch (IllegalArgumentException e) {
            throw new InvalidPathException(text, invalidCid(e), e);
        }
    }

    private static IpfsPath of(Namespace namespace, List<String> rootAndNames) {
        String root = rootAndNames.get(0);
        Cid cid = namespace == Namespace.IPNS ? null : Cid.parse(root);
        return new IpfsPath(namespace, root, cid, rootAndNames.subList(1, rootAndNames.size()));
    }

    private static String invalidCid(IllegalArgumentException cause) {
        return "invalid cid: " + cause.getMessage();
    }

    /** The namespace, which says how to read the root and the names. */
    public Namespace namespace() {
        return namespace;
    }

    /** The root as it was written: a CID in any multibase, or a name. */
    public String rootText() {
        return rootText;
    }

    /**
     * The CID at which the path starts.
     *
     * @throws IllegalStateException for an {@code /ipns/} path
     */
    public Cid root() {
        if (root == null) {
            throw new IllegalStateException(this + " starts at a name, which has to be resolved first");
        }
        return root;
    }

    /** The segments after the root. */
    public List<String> names() {
        return names;
    }

    /** Returns this path followed by more segments, which are neither empty nor contain a slash. */
    public IpfsPath append(List<String> more) {
        if (more.isEmpty()) {
            return this;
        }
        List<String> all = new ArrayList<>(names);
        all.addAll(more);
        return new IpfsPath(namespace, rootText, root, all);
    }

    /** The CID if the path consists of nothing else, so that no block or name has to be looked up. */
    public Optional<Cid> bareCid() {
        return names.isEmpty() ? Optional.ofNullable(root) : Optional.empty();
    }

    /** The path with its namespace and without a trailing slash. */
    @Override
    public String toString() {
        return namespace.prefix + rootText + (names.isEmpty() ? "" : "/" + String.join("/", names));
    }
}
