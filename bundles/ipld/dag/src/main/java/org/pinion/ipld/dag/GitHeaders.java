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
package org.pinion.ipld.dag;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/**
 * Git commits and tags: header lines, an empty line and a message. Field names and their order are those of Kubo.
 * Headers without a field of their own, such as an SSH signature, are kept line by line in {@code other}.
 */
final class GitHeaders {
    private static final String SIGNATURE_BEGIN = "gpgsig -----BEGIN PGP SIGNATURE-----";
    private static final String SIGNATURE_END = " -----END PGP SIGNATURE-----";
    private static final List<String> COMMIT_FIELDS =
            List.of("tree", "parents", "message", "author", "committer", "encoding", "signature", "mergetag", "other");

    private GitHeaders() {}

    private record Parts(Deque<String> lines, String message) {
        static Parts of(String content) {
            int end = content.indexOf("\n\n");
            String head = end < 0 ? content : content.substring(0, end);
            Deque<String> lines = new ArrayDeque<>(Arrays.asList(head.split("\n", -1)));
            lines.removeIf(String::isEmpty);
            return new Parts(lines, end < 0 ? "" : content.substring(end + 2));
        }
    }

    static Map<String, @Nullable Object> decodeCommit(String content) {
        Parts parts = Parts.of(content);
        List<Object> parents = new ArrayList<>();
        List<Object> mergeTags = new ArrayList<>();
        List<Object> other = new ArrayList<>();
        Map<String, @Nullable Object> commit = new LinkedHashMap<>();
        COMMIT_FIELDS.forEach(name -> commit.put(name, null));
        commit.putAll(Map.of("parents", parents, "message", parts.message(), "mergetag", mergeTags, "other", other));
        Deque<String> lines = parts.lines();
        for (String line = lines.poll(); line != null; line = lines.poll()) {
            if (line.startsWith("tree ")) {
                commit.put("tree", link(valueOf(line)));
            } else if (line.startsWith("parent ")) {
                parents.add(link(valueOf(line)));
            } else if (line.startsWith("author ") || line.startsWith("committer ")) {
                commit.put(line.substring(0, line.indexOf(' ')), decodePerson(valueOf(line)));
            } else if (line.startsWith("encoding ")) {
                commit.put("encoding", valueOf(line));
            } else if (line.startsWith("mergetag object ")) {
                mergeTags.add(mergeTag(valueOf(line), lines));
            } else if (line.equals(SIGNATURE_BEGIN)) {
                commit.put("signature", signature(lines));
            } else {
                other.add(line);
            }
        }
        if (commit.get("tree") == null) {
            throw GitCodec.bad("the commit has no tree");
        }
        return commit;
    }

    private static String signature(Deque<String> lines) {
        StringBuilder signature = new StringBuilder();
        for (String line = lines.poll(); !SIGNATURE_END.equals(line); line = lines.poll()) {
            if (line == null) {
                throw GitCodec.bad("the signature of the commit has no end");
            }
            signature.append(line).append('\n');
        }
        return signature.toString();
    }

    /** A tag inside a commit has each line indented by a space, which its message keeps. */
    private static Map<String, Object> mergeTag(String firstLine, Deque<String> lines) {
        List<String> head = new ArrayList<>(List.of(firstLine));
        StringBuilder message = new StringBuilder();
        boolean inMessage = false;
        while (!lines.isEmpty() && lines.getFirst().startsWith(" ")) {
            String line = lines.removeFirst();
            if (inMessage) {
                message.append(line).append('\n');
            } else {
                head.add(line.substring(1));
                inMessage = line.length() == 1;
            }
        }
        return tag(head, message.toString());
    }

    static Map<String, Object> decodeTag(String content) {
        Parts parts = Parts.of(content);
        return tag(parts.lines(), parts.message());
    }

    private static Map<String, Object> tag(Collection<String> lines, String message) {
        Map<String, String> headers = new HashMap<>();
        lines.forEach(line -> headers.put(line.substring(0, Math.max(line.indexOf(' '), 0)), valueOf(line)));
        Map<String, Object> tag = new LinkedHashMap<>();
        tag.put("object", link(headers.getOrDefault("object", "")));
        tag.put("type", headers.getOrDefault("type", ""));
        tag.put("tag", headers.getOrDefault("tag", ""));
        tag.put("tagger", decodePerson(headers.getOrDefault("tagger", "")));
        tag.put("message", message);
        return tag;
    }

    /** Reads {@code name <email> date timezone}. Old repositories lack some of these, which are then empty. */
    private static Map<String, Object> decodePerson(String text) {
        int open = (" " + text).indexOf(" <");
        int close = open < 0 ? -1 : (text + " ").indexOf("> ", open);
        String[] time = close < 0 ? new String[0] : text.substring(close + 1).split(" ", 4);
        Map<String, Object> person = new LinkedHashMap<>();
        person.put("date", time.length > 1 ? time[1] : "");
        person.put("timezone", time.length > 2 ? time[2] : "");
        person.put("email", close < 0 ? "" : text.substring(open + 1, close));
        person.put("name", close < 0 ? text : text.substring(0, Math.max(open - 1, 0)));
        return person;
    }

    static String encodeCommit(Map<?, ?> commit) {
        DataModel.checkKeys(commit, COMMIT_FIELDS, "a Git commit");
        StringBuilder out = new StringBuilder("tree " + id(commit.get("tree")) + "\n");
        for (Object parent : list(commit, "parents")) {
            out.append("parent " + id(parent) + "\n");
        }
        out.append("author " + encodePerson(commit.get("author")) + "\n");
        out.append("committer " + encodePerson(commit.get("committer")) + "\n");
        if (commit.get("encoding") != null) {
            out.append("encoding " + text(commit, "encoding") + "\n");
        }
        for (Object element : list(commit, "mergetag")) {
            Map<?, ?> tag = DataModel.expect(Map.class, element, "a mergetag of a Git commit");
            out.append("mergetag " + tagHeaders(tag).replace("\n", "\n ") + "\n" + text(tag, "message"));
        }
        if (commit.get("signature") != null) {
            out.append(SIGNATURE_BEGIN + "\n" + text(commit, "signature") + SIGNATURE_END + "\n");
        }
        for (Object line : list(commit, "other")) {
            out.append(DataModel.expect(String.class, line, "a header of a Git commit") + "\n");
        }
        return out + "\n" + text(commit, "message");
    }

    static String encodeTag(Map<?, ?> tag) {
        String message = text(tag, "message");
        return tagHeaders(tag) + (message.isEmpty() ? "" : "\n" + message);
    }

    private static String tagHeaders(Map<?, ?> tag) {
        Object tagger = tag.get("tagger");
        return "object " + id(tag.get("object")) + "\ntype " + text(tag, "type") + "\ntag " + text(tag, "tag") + "\n"
                + (tagger == null ? "" : "tagger " + encodePerson(tagger) + "\n");
    }

    private static String encodePerson(@Nullable Object value) {
        Map<?, ?> person = DataModel.expect(Map.class, value, "an author, committer or tagger");
        String date = text(person, "date");
        String timezone = text(person, "timezone");
        return text(person, "name") + " <" + text(person, "email") + ">" + (date.isEmpty() ? "" : " " + date)
                + (timezone.isEmpty() ? "" : " " + timezone);
    }

    private static String text(Map<?, ?> fields, String name) {
        return DataModel.expect(String.class, fields.get(name), name + " in a Git object");
    }

    private static List<?> list(Map<?, ?> fields, String name) {
        return DataModel.expect(List.class, fields.get(name), name + " of a Git commit");
    }

    private static String valueOf(String line) {
        return line.substring(line.indexOf(' ') + 1);
    }

    private static Cid link(String objectId) {
        if (!objectId.matches("[0-9a-fA-F]{40}")) {
            throw GitCodec.bad("an object ID is missing or is not 40 hexadecimal digits");
        }
        return GitCodec.link(HexFormat.of().parseHex(objectId));
    }

    private static String id(@Nullable Object link) {
        return HexFormat.of().formatHex(GitCodec.objectId(link));
    }
}
