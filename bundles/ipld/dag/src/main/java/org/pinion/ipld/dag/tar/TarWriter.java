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
package org.pinion.ipld.dag.tar;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.dag.unixfs.UnixFsStat;

/**
 * Writes a tar archive; long names get a pax header. An archive that ends with {@link #abort} is truncated, so
 * that every reader reports an error. For one thread.
 */
final class TarWriter {
    private static final int BLOCK_BYTES = 512;
    private static final int MAX_NAME_BYTES = 100;
    private static final long MAX_OCTAL_SIZE = 077777777777L;

    private final OutputStream out;
    private final long now;
    private boolean complete = true;

    /** @param now seconds since 1970: the time of entries without a modification time */
    TarWriter(OutputStream out, long now) {
        this.out = out;
        this.now = now;
    }

    void directory(String name, UnixFsStat stat) throws IOException {
        entry(name, '5', 0, "", new Attributes(mode(stat, 0755), seconds(stat)));
    }

    void link(String name, String target, UnixFsStat stat) throws IOException {
        entry(name, '2', 0, target, new Attributes(mode(stat, 0777), seconds(stat)));
    }

    /** Begins a file; its content goes to {@link #content}. */
    void file(String name, long size, UnixFsStat stat) throws IOException {
        entry(name, '0', size, "", new Attributes(mode(stat, 0644), seconds(stat)));
        complete = false;
    }

    private record Attributes(int mode, long seconds) {}

    private static int mode(UnixFsStat stat, int otherwise) {
        int mode = stat.mode() == UnixFsNode.ABSENT ? 0 : (int) stat.mode() & 07777;
        return mode == 0 ? otherwise : mode;
    }

    private long seconds(UnixFsStat stat) {
        UnixFsNode.Mtime mtime = stat.mtime();
        return mtime == null ? now : mtime.seconds();
    }

    OutputStream content() {
        return out;
    }

    void endFile(long size) throws IOException {
        pad(size);
        complete = true;
    }

    private void entry(String name, char type, long size, String target, Attributes attributes) throws IOException {
        StringBuilder extra = new StringBuilder();
        if (isLong(name)) {
            extra.append(record("path", name));
        }
        if (isLong(target)) {
            extra.append(record("linkpath", target));
        }
        if (size > MAX_OCTAL_SIZE) {
            extra.append(record("size", Long.toString(size)));
        }
        if (attributes.seconds < 0 || attributes.seconds > MAX_OCTAL_SIZE) {
            extra.append(record("mtime", Long.toString(attributes.seconds)));
        }
        if (extra.length() > 0) {
            byte[] pax = extra.toString().getBytes(StandardCharsets.UTF_8);
            header("PaxHeaders.0/entry", 'x', pax.length, "", new Attributes(0, 0));
            out.write(pax);
            pad(pax.length);
        }
        header(name, type, Math.min(size, MAX_OCTAL_SIZE), target, attributes);
    }

    private static boolean isLong(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return bytes.length > MAX_NAME_BYTES || bytes.length != text.length();
    }

    /** {@code length key=value\n}, where the length counts itself. */
    private static String record(String key, String value) {
        String rest = " " + key + "=" + value + "\n";
        int bytes = rest.getBytes(StandardCharsets.UTF_8).length;
        int length = bytes + Integer.toString(bytes).length();
        length = bytes + Integer.toString(length).length();
        return length + rest;
    }

    private void header(String name, char type, long size, String target, Attributes attributes) throws IOException {
        byte[] header = new byte[BLOCK_BYTES];
        text(header, 0, MAX_NAME_BYTES, name);
        octal(header, 100, 8, attributes.mode);
        octal(header, 108, 8, 0);
        octal(header, 116, 8, 0);
        octal(header, 124, 12, size);
        octal(header, 136, 12, Math.max(0, Math.min(attributes.seconds, MAX_OCTAL_SIZE)));
        Arrays.fill(header, 148, 156, (byte) ' ');
        header[156] = (byte) type;
        text(header, 157, MAX_NAME_BYTES, target);
        text(header, 257, 6, "ustar");
        header[263] = '0';
        header[264] = '0';
        int sum = 0;
        for (byte b : header) {
            sum += b & 0xff;
        }
        octal(header, 148, 7, sum);
        out.write(header);
    }

    private static void text(byte[] header, int at, int max, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        System.arraycopy(bytes, 0, header, at, Math.min(bytes.length, max));
    }

    private static void octal(byte[] header, int at, int width, long number) {
        String digits = Long.toOctalString(number);
        int zeros = width - 1 - digits.length();
        Arrays.fill(header, at, at + zeros, (byte) '0');
        System.arraycopy(digits.getBytes(StandardCharsets.US_ASCII), 0, header, at + zeros, digits.length());
        header[at + width - 1] = 0;
    }

    private void pad(long size) throws IOException {
        int over = (int) (size % BLOCK_BYTES);
        if (over > 0) {
            out.write(new byte[BLOCK_BYTES - over]);
        }
    }

    /** Writes the end marker, after the last entry. */
    void finish() throws IOException {

        out.write(new byte[2 * BLOCK_BYTES]);
    }

    /** Ends a failed archive; a failure of this write is added to the first one as suppressed. */
    void abort(Exception failure) {
        try {
            if (complete) {
                // Readers accept an archive that stops between two entries, but not a header without its content.
                header("PaxHeaders.0/incomplete", 'x', BLOCK_BYTES, "", new Attributes(0, 0));
            }
        } catch (IOException | RuntimeException unwritable) {
            if (!unwritable.equals(failure)) {
                failure.addSuppressed(unwritable);
            }
        }
    }
}
