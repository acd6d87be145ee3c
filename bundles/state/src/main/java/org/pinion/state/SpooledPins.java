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
package org.pinion.state;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinFile;

/** Pins in a temporary file, each as its length and its protobuf form. */
final class SpooledPins implements PinFile {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int MAX_REMEMBERED = 2_000_000;
    private static final int PINS_TOGETHER = 1000;
    private static final PinCodec CODEC = new ProtobufPinCodec();

    private final Path file;
    private final long size;
    private final boolean different;
    private final Privacy privacy;
    private final @Nullable PinLines lines;

    /** Gives pins one by one; null at the end. */
    interface Source {
        @Nullable
        Pin next() throws IOException;
    }

    private SpooledPins(Path file, Written written, Privacy privacy, @Nullable PinLines lines) {
        this.privacy = privacy;
        this.file = file;
        size = written.count;
        different = written.areDifferent();
        this.lines = lines;
    }

    /**
     * Reads all pins of a source.
     *
     * @param privacy is asked after the last pin
     * @param lines knows what was left out; null = nothing can be
     * @param writer encodes some while the next are read
     */
    static SpooledPins of(Source pins, Supplier<Privacy> privacy, @Nullable PinLines lines, Executor writer)
            throws IOException {
        Path file = Files.createTempFile("pinion-import", ".pins");
        try {
            return new SpooledPins(file, write(pins, file, writer), privacy.get(), lines);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        }
    }

    /** What is known of the pins in a file. */
    private static final class Written {
        private long count;
        /** Parts of the hashes of the first CIDs. */
        private long[] prints = new long[PINS_TOGETHER];

        void add(Pin pin) {
            if (count < MAX_REMEMBERED) {
                if (count == prints.length) {
                    prints = Arrays.copyOf(prints, Math.min(2 * prints.length, MAX_REMEMBERED));
                }
                prints[(int) count] = print(pin.cid().bytes());
            }
            count++;
        }

        /** False when one may have come twice, or there are too many to remember. */
        boolean areDifferent() {
            if (count > MAX_REMEMBERED) {
                return false;
            }
            Arrays.sort(prints, 0, (int) count);
            return IntStream.range(1, (int) count).allMatch(i -> prints[i] != prints[i - 1]);
        }

        private static long print(byte[] cid) {
            long print = cid.length;
            for (int i = Math.max(0, cid.length - Long.BYTES); i < cid.length; i++) {
                print = print << 8 ^ cid[i];
            }
            return print;
        }
    }

    private static Written write(Source pins, Path file, Executor executor) throws IOException {
        Written written = new Written();
        try (DataOutputStream out =
                        new DataOutputStream(new BufferedOutputStream(Files.newOutputStream(file), BUFFER_BYTES));
                Beside writer = new Beside(executor)) {
            List<Pin> some = new ArrayList<>(PINS_TOGETHER);
            for (Pin pin = pins.next(); pin != null; pin = pins.next()) {
                some.add(pin);
                if (some.size() == PINS_TOGETHER) {
                    List<Pin> read = some;
                    writer.then(() -> write(read, out, written));
                    some = new ArrayList<>(PINS_TOGETHER);
                }
            }
            writer.await();
            write(some, out, written);
        }
        return written;
    }

    private static void write(List<Pin> pins, DataOutputStream out, Written written) throws IOException {
        for (Pin pin : pins) {
            byte[] bytes = CODEC.encode(pin);
            out.writeInt(bytes.length);
            out.write(bytes);
            written.add(pin);
        }
    }

    @Override
    public long size() {
        return size;
    }

    @Override
    public Cursor<Pin> pins() {
        return encoded().map(Encoded::pin);
    }

    /**
     * A pin with its protobuf form.
     *
     * @param bytes not to be changed
     */
    @SuppressWarnings("ArrayRecordComponent") // they are never compared
    record Encoded(Pin pin, byte[] bytes) {}

    /** Whether no two of them are known to be of the same CID. */
    boolean areDifferent() {
        return different;
    }

    /** All pins, in the order they came. */
    Cursor<Encoded> encoded() {
        DataInputStream in;
        try {
            in = new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return new Cursor<>() {
            private long left = size;

            @Override
            public @Nullable Encoded next() {
                try {
                    if (left-- <= 0) {
                        return null;
                    }
                    byte[] bytes = in.readNBytes(in.readInt());
                    return new Encoded(CODEC.decode(bytes), bytes);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }

            @Override
            public void close() {
                try {
                    in.close();
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
    }

    @Override
    public Privacy privacy() {
        return privacy;
    }

    @Override
    public long leftOut() {
        return lines == null ? 0 : lines.leftOut();
    }

    @Override
    public List<String> reasons() {
        return lines == null ? List.of() : lines.reasons();
    }

    @Override
    public void close() {
        try {
            Files.deleteIfExists(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
