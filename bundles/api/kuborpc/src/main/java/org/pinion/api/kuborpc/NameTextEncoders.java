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
package org.pinion.api.kuborpc;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.pinion.spi.config.GoDuration;

/** The text form of the commands for names and keys; see {@link TextEncoding}. */
final class NameTextEncoders {
    private static final int DUMP_WIDTH = 16;

    private NameTextEncoders() {}

    static String published(KuboCall call, ResultView result) {
        return call.flag("quieter", false)
                ? result.text("Name") + "\n"
                : "Published to " + result.text("Name") + ": " + result.text("Value") + "\n";
    }

    static String keys(KuboCall call, ResultView result) {
        if (!call.flag("l", false)) {
            return result.lines("Keys", key -> key.text("Name"));
        }
        List<List<String>> table = new ArrayList<>();
        result.list("Keys").forEach(key -> table.add(List.of(key.text("Id"), key.text("Name"), "")));
        return TextEncoding.aligned(table, 0);
    }

    static String inspected(KuboCall call, ResultView result) {
        ResultView entry = result.get("Entry");
        List<List<String>> fields = new ArrayList<>();
        if (!entry.text("Value").isEmpty()) {
            fields.add(List.of("Value:", "\"" + entry.text("Value") + "\""));
        }
        if (entry.has("ValidityType")) {
            fields.add(List.of("Validity Type:", entry.text("ValidityType")));
        }
        if (entry.has("Validity")) {
            fields.add(List.of("Validity:", "\"" + entry.text("Validity") + "\""));
        }
        if (entry.has("Sequence")) {
            fields.add(List.of("Sequence:", entry.text("Sequence")));
        }
        if (entry.has("TTL")) {
            fields.add(List.of("TTL:", GoDuration.format(Duration.ofNanos(entry.number("TTL")))));
        }
        fields.add(List.of("Protobuf Size:", result.text("PbSize")));
        fields.add(List.of("Signature Type:", result.text("SignatureType")));
        String dump = result.text("HexDump");
        return TextEncoding.aligned(fields, 0) + validation(result) + (dump.isEmpty() ? "" : "\nHex Dump:\n" + dump);
    }

    private static String validation(ResultView result) {
        if (!result.has("Validation")) {
            return "\nThis record was not verified. Pass '--verify k51...' to verify.\n";
        }
        ResultView validation = result.get("Validation");
        List<List<String>> table = new ArrayList<>();
        for (String field : List.of("Valid", "Reason", "Name")) {
            if (!validation.text(field).isEmpty()) {
                table.add(List.of("", field + ":", validation.text(field)));
            }
        }
        return "\nValidation results:\n" + TextEncoding.aligned(table, 0);
    }

    /** The format of {@code hexdump -C}. */
    static String hexDump(byte[] bytes) {
        HexFormat hex = HexFormat.of();
        StringBuilder out = new StringBuilder();
        for (int start = 0; start < bytes.length; start += DUMP_WIDTH) {
            StringBuilder text = new StringBuilder();
            out.append(hex.toHexDigits(start)).append(' ');
            for (int i = start; i < start + DUMP_WIDTH; i++) {
                out.append(i % 8 == 0 ? " " : "");
                if (i < bytes.length) {
                    out.append(hex.toHexDigits(bytes[i])).append(' ');
                    text.append(bytes[i] >= ' ' && bytes[i] <= '~' ? (char) bytes[i] : '.');
                } else {
                    out.append("   ");
                }
            }
            out.append(" |").append(text).append("|\n");
        }
        return out.toString();
    }
}
