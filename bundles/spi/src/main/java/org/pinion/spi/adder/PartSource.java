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
package org.pinion.spi.adder;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.internal.HeaderValue;
import org.pinion.spi.http.internal.MultipartReader;

/** Files and folders of a multipart body, as the reference's clients send them. One thread. */
public final class PartSource implements AddSource {
    private static final int MAX_LINK_BYTES = 4096;
    private static final int MAX_SHOWN_CHARS = 200;
    private static final int MAX_NANOS = 999_999_999;

    private final MultipartReader parts;
    private @Nullable Entry peeked;

    /** Entries of a body that nothing was read of yet. */
    public PartSource(MultipartReader parts) {
        this.parts = parts;
    }

    /** Reads the head of the first part, so that a malformed body is refused before anything is answered. */
    public void begin() throws IOException {
        peeked = read();
    }

    @Override
    public @Nullable Entry next() throws IOException {
        Entry first = peeked;
        if (first != null) {
            peeked = null;
            return first;
        }
        return read();
    }

    private @Nullable Entry read() throws IOException {
        if (!parts.next()) {
            return null;
        }
        Map<String, String> headers = parts.headers();
        String disposition = headers.getOrDefault("content-disposition", "");
        Map<String, String> parameters = HeaderValue.parse(disposition).parameters();
        String path = clean(unescaped(parameters.getOrDefault("filename", ""), "filename"));
        FileAttributes attributes = attributes(parameters.getOrDefault("name", ""));
        Optional<String> absolute = absolutePath(headers);
        String type = HeaderValue.parse(headers.getOrDefault("content-type", ""))
                .value()
                .toLowerCase(Locale.ROOT);
        return switch (type) {
            case "application/x-directory", "multipart/form-data" ->
                new Entry(path, Kind.FOLDER, InputStream.nullInputStream(), absolute, attributes);
            case "application/symlink" ->
                new Entry(path, Kind.LINK, new ByteArrayInputStream(link(path)), absolute, attributes);
            default -> new Entry(path, Kind.FILE, parts.content(), absolute, attributes);
        };
    }

    /**
     * Reads {@code file?mode=0644&mtime=1700000000&mtime-nsecs=5}: Kubo's clients put them behind the name of the field.
     * The mode has Go's bits, of which the lower nine are POSIX's.
     */
    private static FileAttributes attributes(String field) {
        long mode = UnixFsNode.ABSENT;
        long seconds = 0;
        int nanos = 0;
        boolean timed = false;
        for (String parameter : field.substring(field.indexOf('?') + 1).split("&")) {
            int equals = parameter.indexOf('=');
            String value = parameter.substring(equals + 1);
            try {
                switch (parameter.substring(0, Math.max(equals, 0))) {
                    case "mode" -> mode = posix(Long.parseLong(value, 8));
                    case "mtime" -> {
                        seconds = Long.parseLong(value);
                        timed = true;
                    }
                    case "mtime-nsecs" -> nanos = Integer.parseInt(value);
                    default -> {}
                }
            } catch (NumberFormatException e) {
                throw bad("mode or mtime of a part is no number: \"" + shown(field) + "\"");
            }
        }
        if (nanos < 0 || nanos > MAX_NANOS) {
            throw bad("mtime-nsecs of a part is not from 0 to " + MAX_NANOS + ": " + nanos);
        }
        return new FileAttributes(mode, timed ? new UnixFsNode.Mtime(seconds, nanos) : null);
    }

    private static long posix(long mode) {
        return mode & 0777 | (mode >> 12 & 06000) | (mode >> 11 & 01000);
    }

    private static Optional<String> absolutePath(Map<String, String> headers) {
        String encoded = headers.get("abspath-encoded");
        if (encoded != null) {
            return Optional.of(unescaped(encoded, "abspath-encoded"));
        }
        return Optional.ofNullable(headers.get("abspath"));
    }

    private static String unescaped(String text, String what) {
        String decoded = HeaderValue.Percent.decode(text, true);
        if (decoded == null) {
            throw bad(what + " of a part is not well encoded: \"" + shown(text) + "\"");
        }
        // what is no UTF-8 became this character: two such names would become one
        if (decoded.indexOf('\uFFFD') >= 0 && !text.toUpperCase(Locale.ROOT).contains("%EF%BF%BD")) {
            throw bad(what + " of a part is not UTF-8: \"" + shown(text) + "\"; rename the file");
        }
        return decoded;
    }

    private static String shown(String text) {
        return text.length() <= MAX_SHOWN_CHARS ? text : text.substring(0, MAX_SHOWN_CHARS) + "…";
    }

    private byte[] link(String path) throws IOException {
        byte[] target = parts.content().readNBytes(MAX_LINK_BYTES + 1);
        if (target.length > MAX_LINK_BYTES) {
            throw bad("target of link " + shown(path) + " is longer than " + MAX_LINK_BYTES + " bytes");
        }
        return target;
    }

    /** As an absolute path is cleaned: no empty segments, {@code .} or {@code ..}; without the first slash. */
    static String clean(String name) {
        return String.join("/", IpfsPath.split(IpfsPath.normalize(name)));
    }

    private static ClusterException bad(String message) {
        return new ClusterException(ErrorCode.BAD_REQUEST, message);
    }
}
