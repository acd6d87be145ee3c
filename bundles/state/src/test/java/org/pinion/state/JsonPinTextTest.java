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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.ServiceLoader;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinFile;
import org.pinion.spi.state.internal.PinText;

class JsonPinTextTest {
    private static final String PIN = "{\"cid\":\"bafkqaaa\",\"type\":\"pin\",\"name\":\"größe\",\"max_depth\":-1}";

    private final JsonPinText text = new JsonPinText();

    private PinFile read(byte[] bytes, boolean partial) throws IOException {
        return text.read(new ByteArrayInputStream(bytes), partial);
    }

    private static List<String> names(PinFile file) {
        List<String> names = new ArrayList<>();
        try (Cursor<Pin> pins = file.pins()) {
            for (Pin pin = pins.next(); pin != null; pin = pins.next()) {
                names.add(pin.options().name());
            }
        }
        return names;
    }

    private static byte[] packed(byte[] bytes) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (GZIPOutputStream gzip = new GZIPOutputStream(out)) {
            gzip.write(bytes);
        }
        return out.toByteArray();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16", "UTF-16LE", "UTF-16BE"})
    void everyFormThatEditorsSaveIsRead(String charset) throws IOException {
        // Java puts a mark before what it calls UTF-16
        for (String mark : switch (charset) {
            case "UTF-8" -> List.of("", "\ufeff");
            case "UTF-16" -> List.of("");
            default -> List.of("\ufeff");
        }) {
            for (boolean partial : new boolean[] {false, true}) {
                String lines = mark + PIN + "\r\n\r\n" + PIN + "\r\n";
                byte[] bytes = lines.getBytes(Charset.forName(charset));
                for (byte[] form : List.of(bytes, packed(bytes))) {
                    try (PinFile file = read(form, partial)) {
                        assertThat(names(file)).containsExactly("größe", "größe");
                        assertThat(names(file)).hasSize(2);
                        assertThat(file.size()).isEqualTo(2);
                        assertThat(file.leftOut()).isZero();
                    }
                }
            }
        }
    }

    @Test
    void aLineIsWhatIsRead() throws IOException {
        try (PinFile file = read(PIN.getBytes(StandardCharsets.UTF_8), false);
                Cursor<Pin> pins = file.pins()) {
            Pin pin = pins.next();
            String line = text.line(pin);
            assertThat(line).contains("\"name\":\"größe\"").endsWith("}\n");
            try (PinFile again = read(line.getBytes(StandardCharsets.UTF_8), false);
                    Cursor<Pin> same = again.pins()) {
                assertThat(same.next()).isEqualTo(pin);
            }
        }
    }

    @Test
    void linesThatAreNoPinsAreLeftOutAndNamed() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        bytes.write((PIN + "\n{\"cid\":\"x\"}\n[]\n" + PIN + PIN + "\n" + PIN + "\n").getBytes(StandardCharsets.UTF_8));
        bytes.write("{\"cid\":\"bafkqaaa\",\"name\":\"\u00fc\"}\n".getBytes(StandardCharsets.ISO_8859_1));
        bytes.write(PIN.substring(0, 30).getBytes(StandardCharsets.UTF_8));
        try (PinFile file = read(bytes.toByteArray(), true)) {
            assertThat(names(file)).containsExactly("größe", "größe");
            assertThat(file.leftOut()).isEqualTo(5);
            assertThat(file.reasons())
                    .satisfiesExactly(
                            reason -> assertThat(reason).startsWith("line 2 is no pin: cid"),
                            reason -> assertThat(reason).startsWith("line 3 is no pin: a pin must be"),
                            reason -> assertThat(reason).isEqualTo("line 4 holds more than one pin"),
                            reason -> assertThat(reason).startsWith("line 6 is not UTF-8"),
                            reason -> assertThat(reason).startsWith("line 7 is no pin: Unexpected end"));
        }
    }

    @Test
    void whatIsCutOffIsRefusedOrEndsThere() throws IOException {
        byte[] whole = packed((PIN + "\n").repeat(5000).getBytes(StandardCharsets.UTF_8));
        byte[] half = Arrays.copyOf(whole, whole.length / 2);
        assertThatThrownBy(() -> read(half, false))
                .isInstanceOf(ClusterException.class)
                .hasMessageMatching("line [0-9]+ is no pin: .*");
        assertThatThrownBy(() -> read(Arrays.copyOf(whole, 5), false))
                .isInstanceOf(ClusterException.class)
                .hasMessageContaining("unpacked");
        try (PinFile file = read(half, true)) {
            assertThat(file.size()).isBetween(1L, 4999L);
            assertThat(file.reasons()).anyMatch(reason -> reason.contains("cannot be unpacked"));
        }
    }

    @Test
    void theServiceLoaderFindsIt() {
        assertThat(ServiceLoader.load(PinText.class)).singleElement().isInstanceOf(JsonPinText.class);
    }
}
