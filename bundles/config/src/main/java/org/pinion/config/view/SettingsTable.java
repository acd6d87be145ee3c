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
package org.pinion.config.view;

import java.util.Objects;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.spi.config.internal.SettingDescription;

/** Renders a section as Markdown, for Pinion's manual and, through the test kit, for the manuals of third-party bundles. */
public final class SettingsTable {
    private SettingsTable() {}

    /** Returns the section's description, the prefix of its environment variables, and a table of its keys. */
    public static String of(Section section) {
        StringBuilder out = new StringBuilder((section.description() + " ").stripLeading());
        out.append("Environment variables: `").append(section.variablePrefix()).append("*`.\n\n");
        out.append("| key | default | description | value | a change |\n|---|---|---|---|---|\n");
        boolean hasUndescribed = false;
        for (SettingKey key : section.keys()) {
            SettingDescription row = SchemaCatalog.describe(section.label(), key);
            hasUndescribed |= row.description().isEmpty();
            if (!row.description().isEmpty()) {
                String allowed = row.allowed()
                        + (row.secret() ? "; secret" : "")
                        + (key.policy() ? "; policy" : "")
                        + (key.ownerOnly() && !key.secret() ? "; owner only" : "");
                out.append("| `%s` | %s | %s | %s | %s |\n"
                        .formatted(
                                row.path(),
                                defaultValue(key, row),
                                escaped(row.description()),
                                escaped(allowed),
                                row.applies()));
            }
        }
        if (hasUndescribed) {
            out.append("| all other keys |  | They are validated and kept for compatibility. |  | ")
                    .append(SettingKey.Applies.NEVER.words())
                    .append(" |\n");
        }
        return out.toString();
    }

    private static String defaultValue(SettingKey key, SettingDescription row) {
        String usual = code(row.defaultValue());
        if (key.isRequired()) {
            return usual + "; required";
        }
        return Objects.equals(key.whenLeftOut(), key.fallback())
                ? usual
                : usual + "; if omitted: " + code(SchemaCatalog.text(key, key.whenLeftOut()));
    }

    private static String code(String value) {
        return value.isEmpty() ? "none" : "`" + value.replace("|", "\\|") + "`";
    }

    private static String escaped(String text) {
        return text.replace("<", "\\<").replace("|", "\\|").replace("*", "\\*").replace('\n', ' ');
    }
}
