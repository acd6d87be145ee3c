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
package org.pinion.client;

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.config.FollowerTemplate;

/** Reads what is in answers of all kinds. */
final class ApiRecords {
    private ApiRecords() {}

    static <T> T required(@Nullable T value, String what) throws IOException {
        if (value == null) {
            throw new IOException("answer lacks " + what);
        }
        return value;
    }

    /** An error object; null if the document is none. */
    static @Nullable ApiException error(JsonIn in) throws IOException {
        var it = new Object() {
            int code;
            String message = "";
        };
        in.object(field -> {
            switch (field) {
                case "code" -> it.code = (int) in.number();
                case "message" -> it.message = in.text();
                default -> {}
            }
        });
        return it.code == 0 ? null : new ApiException(it.code, it.message);
    }

    /** One line of the answer to many pins or unpins. */
    static BulkResult result(JsonIn in) throws IOException {
        var it = new Object() {
            long line;

            @Nullable
            Cid cid;

            @Nullable
            Pin pin;

            @Nullable
            ApiException error;
        };
        in.object(field -> {
            switch (field) {
                case "line" -> it.line = in.number();
                case "cid" -> it.cid = in.cid();
                case "pin" -> it.pin = PinRecords.pin(in);
                case "error" -> it.error = error(in);
                default -> {}
            }
        });
        return new BulkResult(it.line, it.cid, it.pin, it.error);
    }

    static PinsetImport.Progress imported(JsonIn in) throws IOException {
        long[] counts = new long[6];
        var it = new Object() {
            List<String> reasons = List.of();
            boolean done;
        };
        in.object(field -> {
            switch (field) {
                case "added" -> counts[0] = in.number();
                case "changed" -> counts[1] = in.number();
                case "unchanged" -> counts[2] = in.number();
                case "removed" -> counts[3] = in.number();
                case "expired" -> counts[4] = in.number();
                case "left_out" -> counts[5] = in.number();
                case "reasons" -> it.reasons = strings(in);
                case "done" -> it.done = in.bool();
                default -> {}
            }
        });
        return new PinsetImport.Progress(
                counts[0], counts[1], counts[2], counts[3], counts[4], counts[5], it.reasons, it.done);
    }

    static SettingDifference difference(JsonIn in) throws IOException {
        String[] texts = {"", "", ""};
        in.object(field -> {
            switch (field) {
                case "key" -> texts[0] = in.text();
                case "here" -> texts[1] = in.text();
                case "there" -> texts[2] = in.text();
                default -> {}
            }
        });
        return new SettingDifference(texts[0], texts[1], texts[2]);
    }

    static FollowerTemplate followerTemplate(JsonIn in) throws IOException {
        var it = new Object() {
            @Nullable
            String json;

            List<String> warnings = List.of();
        };
        in.object(field -> {
            switch (field) {
                case "template" -> it.json = in.text();
                case "warnings" -> it.warnings = strings(in);
                default -> {}
            }
        });
        return new FollowerTemplate(required(it.json, "template"), it.warnings);
    }

    /** The only field that is asked for. */
    static String field(JsonIn in, String wanted) throws IOException {
        String[] found = {""};
        in.object(name -> found[0] = name.equals(wanted) ? in.text() : found[0]);
        return found[0];
    }

    static List<String> strings(JsonIn in) throws IOException {
        return in.list(in::text);
    }
}
