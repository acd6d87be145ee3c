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

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The git-raw codec: a Git object with its header, {@code <type> <length> NUL <content>}, whose SHA-1 is its Git object
 * ID. The values are those of Kubo: a blob is bytes, header included; a tree maps names to {@code {mode, hash}}; {@link
 * GitHeaders} has commits and tags.
 *
 * @spec https://git-scm.com/book/en/v2/Git-Internals-Git-Objects Git objects
 */
final class GitCodec implements BlockCodec {
    private static final int ID_BYTES = 20;
    /** "commit", a space, the digits of a length and NUL. */
    private static final int MAX_HEADER_BYTES = 32;

    @Override
    public long code() {
        return CodecRegistry.GIT_RAW;
    }

    @Override
    public String name() {
        return "git-raw";
    }

    @Override
    public Object decode(byte[] block) {
        DataModel.checkSize(name(), block);
        int content = indexOf(block, 0, 0) + 1;
        String[] header = LosslessUtf8.decode(block, 0, Math.min(content - 1, MAX_HEADER_BYTES))
                .split(" ", -1);
        if (header.length != 2 || !header[1].matches("[0-9]{1,9}")) {
            throw bad("it does not begin with a type and a length");
        }
        return switch (header[0]) {
            case "blob" -> blob(block, content, Integer.parseInt(header[1]));
            case "tree" -> tree(block, content);
            case "commit" -> GitHeaders.decodeCommit(LosslessUtf8.decode(block, content, block.length));
            case "tag" -> GitHeaders.decodeTag(LosslessUtf8.decode(block, content, block.length));
            default -> throw bad("its type is \"" + header[0] + "\", not blob, tree, commit or tag");
        };
    }

    private static byte[] blob(byte[] block, int content, int length) {
        if (length > block.length - content) {
            throw bad("a blob of " + length + " bytes, " + (block.length - content) + " follow");
        }
        return content + length == block.length ? block : Arrays.copyOf(block, content + length);
    }

    private static Map<String, Object> tree(byte[] block, int content) {
        Map<String, Object> tree = new LinkedHashMap<>();
        int at = content;
        while (at < block.length) {
            int name = indexOf(block, ' ', at) + 1;
            int id = indexOf(block, 0, name) + 1;
            if (block.length - id < ID_BYTES) {
                throw bad("it ends too early");
            }
            Map<String, Object> entry = new LinkedHashMap<>();
            entry.put("mode", LosslessUtf8.decode(block, at, name - 1));
            at = id + ID_BYTES;
            entry.put("hash", link(Arrays.copyOfRange(block, id, at)));
            String key = LosslessUtf8.decode(block, name, id - 1);
            if (tree.put(key, entry) != null) {
                throw bad("the tree has two entries named \"" + key + "\"");
            }
        }
        return tree;
    }

    @Override
    public byte[] encode(@Nullable Object value) {
        if (value instanceof byte[] blob) {
            return blob;
        }
        Map<?, ?> fields = DataModel.expect(Map.class, value, "a Git tree, commit or tag");
        if (fields.get("tree") instanceof Cid) {
            return object("commit", LosslessUtf8.encode(GitHeaders.encodeCommit(fields)));
        }
        if (fields.get("object") instanceof Cid) {
            return object("tag", LosslessUtf8.encode(GitHeaders.encodeTag(fields)));
        }
        ByteArrayOutputStream tree = new ByteArrayOutputStream();
        for (Map.Entry<?, ?> named : fields.entrySet()) {
            Map<?, ?> entry = DataModel.expect(Map.class, named.getValue(), "an entry of a Git tree");
            String mode = DataModel.expect(String.class, entry.get("mode"), "mode of an entry of a Git tree");
            tree.writeBytes(LosslessUtf8.encode(mode + " " + named.getKey() + "\0"));
            tree.writeBytes(objectId(entry.get("hash")));
        }
        return object("tree", tree.toByteArray());
    }

    private static byte[] object(String type, byte[] content) {
        byte[] header = (type + " " + content.length + "\0").getBytes(StandardCharsets.US_ASCII);
        return ByteBuffer.allocate(header.length + content.length)
                .put(header)
                .put(content)
                .array();
    }

    static Cid link(byte[] objectId) {
        if (objectId.length != ID_BYTES) {
            throw bad("an object ID has " + objectId.length + " bytes, but SHA-1 has " + ID_BYTES);
        }
        return Cid.v1(CodecRegistry.GIT_RAW, Multihash.of(Multihash.SHA1, objectId));
    }

    static byte[] objectId(@Nullable Object link) {
        Multihash hash =
                DataModel.expect(Cid.class, link, "a reference to a Git object").multihash();
        if (hash.code() != Multihash.SHA1 || hash.digestSize() != ID_BYTES) {
            throw new IllegalArgumentException("a Git object cannot link to " + link + ", whose hash is not SHA-1");
        }
        return hash.digest();
    }

    private static int indexOf(byte[] block, int wanted, int from) {
        for (int i = from; i < block.length; i++) {
            if (block[i] == wanted) {
                return i;
            }
        }
        throw bad("it ends too early");
    }

    static IllegalArgumentException bad(String what) {
        return new IllegalArgumentException("bad git-raw block: " + what);
    }
}
