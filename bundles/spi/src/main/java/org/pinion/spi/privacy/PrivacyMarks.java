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
package org.pinion.spi.privacy;

import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.flow.Cursor;

/**
 * Records that content was stored under a restriction. A peer makes a mark when it becomes private or gets a swarm key, and only an
 * administrator's command releases it. That command names the marks that it has seen, so no older command, restored or late, releases a
 * newer mark. Immutable.
 *
 * <p>A mark is {@code PRIVACY/TOKEN}, with the {@link Privacy#text} of what it requires. The file has one in each line, and the word {@code
 * released} in front of those that no longer apply.
 *
 * @param live the marks that apply
 * @param released the marks that have ceased to apply here; a live one is left out
 */
public record PrivacyMarks(Set<String> live, Set<String> released) {
    /** No content was ever restricted. */
    public static final PrivacyMarks NONE = new PrivacyMarks(Set.of(), Set.of());

    /** The name of the file in a peer's own folder, in that of its datastore, and on each data disk. */
    public static final String FILE = "pinion-privacy";

    /** The table of the cluster records whose keys are the marks that the members share. */
    public static final String TABLE = "privacy";

    /** In that table, a mark with this suffix is its release. */
    public static final String RELEASE_SUFFIX = " released";

    private static final int MAX_RECORDS = 10_000;
    private static final String RELEASED = "released ";
    private static final String MARK = "[a-z0-9-]{1,80}/[0-9a-f]{1,64}";
    private static final Pattern LIVE_MARK = Pattern.compile(MARK);
    private static final int MAX_BYTES = 1 << 20;

    /** Copies and sorts the sets. */
    public PrivacyMarks {
        Set<String> ended = new TreeSet<>(released);
        ended.removeAll(live);
        released = Collections.unmodifiableSet(ended);
        live = Collections.unmodifiableSet(new TreeSet<>(live));
    }

    /** The mark that requires some privacy. {@code token} is hexadecimal, and distinguishes it from earlier ones. */
    public static String mark(Privacy required, String token) {
        return required.text() + "/" + token;
    }

    /** What a mark requires. One that cannot be understood requires a private cluster. */
    public static Privacy requiredBy(String mark) {
        return LIVE_MARK.matcher(mark).matches()
                ? Privacy.parse(mark.substring(0, mark.indexOf('/')))
                : Privacy.PRIVATE;
    }

    /** Reads the keys of {@link #TABLE} in their order, and closes the cursor. */
    public static PrivacyMarks ofRecords(Cursor<String> keys) {
        Set<String> live = new HashSet<>();
        Set<String> released = new HashSet<>();
        // The row of a mark precedes that of its release, so the limit can only keep a mark live.
        for (String key : keys.take(MAX_RECORDS)) {
            if (key.endsWith(RELEASE_SUFFIX)) {
                released.add(key.substring(0, key.length() - RELEASE_SUFFIX.length()));
            } else {
                live.add(key);
            }
        }
        return new PrivacyMarks(live, Set.of()).releasing(released);
    }

    /** What the live marks require together. */
    public Privacy required() {
        return live.stream().map(PrivacyMarks::requiredBy).reduce(Privacy.PUBLIC, Privacy::and);
    }

    /** The marks of two places. One that is live in either stays live. */
    public PrivacyMarks and(PrivacyMarks other) {
        return new PrivacyMarks(union(live, other.live), union(released, other.released));
    }

    /** These marks with further live ones, except those that are released here. */
    public PrivacyMarks adopting(Set<String> found) {
        return new PrivacyMarks(
                union(
                        live,
                        found.stream().filter(mark -> !released.contains(mark)).toList()),
                released);
    }

    /** These marks after some were released. */
    public PrivacyMarks releasing(Set<String> ended) {
        return new PrivacyMarks(
                live.stream().filter(mark -> !ended.contains(mark)).collect(Collectors.toSet()),
                union(released, ended));
    }

    private static Set<String> union(Collection<String> some, Collection<String> more) {
        return Stream.concat(some.stream(), more.stream()).collect(Collectors.toSet());
    }

    /**
     * Reads the file in a folder, and blocks. A damaged file counts as a private mark, which is the same for the same damage.
     *
     * @throws IOException if the file may exist and cannot be read
     */
    public static PrivacyMarks read(Path folder) throws IOException {
        Path file = folder.resolve(FILE);
        if (Files.notExists(file) || isInsideFile(file)) {
            return NONE;
        }
        // An interrupt would close a channel.
        try (InputStream in = new FileInputStream(file.toFile())) {
            return parse(in.readNBytes(MAX_BYTES));
        }
    }

    private static boolean isInsideFile(Path path) {
        return Stream.iterate(path.getParent(), Objects::nonNull, Path::getParent)
                .anyMatch(Files::isRegularFile);
    }

    private static PrivacyMarks parse(byte[] bytes) {
        Set<String> live = new HashSet<>();
        Set<String> released = new HashSet<>();
        List<String> lines =
                new String(bytes, StandardCharsets.ISO_8859_1).strip().lines().toList();
        boolean isDamaged = lines.isEmpty();
        for (String line : lines) {
            if (LIVE_MARK.matcher(line).matches()) {
                live.add(line);
            } else if (line.matches(RELEASED + MARK)) {
                released.add(line.substring(RELEASED.length()));
            } else {
                isDamaged = true;
            }
        }
        if (isDamaged) {
            live.add(mark(
                    Privacy.PRIVATE,
                    HexFormat.of().formatHex(Multihash.sha256(bytes).digest(), 0, Long.BYTES)));
        }
        return new PrivacyMarks(live, released);
    }

    /** Replaces the file in an existing folder durably, and blocks. {@link #NONE} is never written, so it erases no mark. */
    public void write(Path folder) throws IOException {
        String text = Stream.concat(live.stream(), released.stream().map(RELEASED::concat))
                .map(line -> line + "\n")
                .collect(Collectors.joining());
        if (!text.isEmpty()) {
            DurableFiles.replace(folder.resolve(FILE), out -> out.write(text.getBytes(StandardCharsets.US_ASCII)));
        }
    }
}
