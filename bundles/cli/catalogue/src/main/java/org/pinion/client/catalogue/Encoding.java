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
package org.pinion.client.catalogue;

import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;
import org.pinion.client.command.Option;

/** How answers are printed. */
public enum Encoding {
    /** For people, as the reference prints it. */
    TEXT,
    /** For programs. */
    JSON,
    /** Lists as tables. */
    TABLE;

    /** The option that chooses one. */
    public static Option option() {
        return Option.text("text", "output format: text, json or table", "encoding", "enc")
                .such(List.of("text", "json", "table"));
    }

    /** The one of that name; null if there is none. */
    public static @Nullable Encoding of(String text) {
        for (Encoding encoding : values()) {
            if (encoding.name().toLowerCase(Locale.ROOT).equals(text)) {
                return encoding;
            }
        }
        return null;
    }

    /** Whether programs read it. */
    public boolean isJson() {
        return this == JSON;
    }
}
