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
package org.pinion.api.webui;

import com.fasterxml.jackson.core.JsonGenerator;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pinion.spi.access.Caller;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.config.internal.SettingDescription;
import org.pinion.spi.config.internal.SettingsCatalog;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** The console's routes that show the settings with their schema, change them, and swap components. */
final class SettingsRoutes {
    private final Part<LiveConfig> config;
    private final Part<SettingsCatalog> catalog;
    private final Function<Caller, ConsoleSettings.Rules> rules;

    SettingsRoutes(Parts parts, Function<Caller, ConsoleSettings.Rules> rules) {
        this.config = parts.of(LiveConfig.class);
        this.catalog = parts.of(SettingsCatalog.class);
        this.rules = rules;
    }

    List<Route> routes() {
        return List.of(
                new Route("Settings", "GET", "/ui/api/settings", this::show),
                new Route("ChangeSetting", "POST", "/ui/api/settings", this::change),
                new Route("SaveSettings", "POST", "/ui/api/settings/save", this::save),
                new Route("Swap", "POST", "/ui/api/swap", this::swap));
    }

    private CompletionStage<Void> show(Exchange exchange) {
        LiveConfig live = config.get();
        String text = live.show("");
        List<String> keys = live.keys();
        SettingsCatalog schema = catalog.get();
        String obstacle = rules.apply(exchange.caller()).obstacle();
        return Json.answer(exchange, out -> {
            out.writeStringField("obstacle", obstacle);
            out.writeFieldName("settings");
            out.writeRawValue(text);
            out.writeArrayFieldStart("keys");
            for (String key : keys) {
                out.writeString(key);
            }
            out.writeEndArray();
            out.writeObjectFieldStart("sections");
            for (String section : schema.sections()) {
                out.writeStringField(section, schema.description(section));
            }
            out.writeEndObject();
            out.writeObjectFieldStart("schema");
            for (String section : schema.sections()) {
                for (SettingDescription setting : schema.keys(section)) {
                    write(setting, out);
                }
            }
            out.writeEndObject();
        });
    }

    private static void write(SettingDescription setting, JsonGenerator out) throws IOException {
        out.writeObjectFieldStart(setting.key());
        out.writeStringField("description", setting.description());
        out.writeStringField("allowed", setting.allowed());
        out.writeStringField("default", setting.defaultValue());
        out.writeStringField("applies", setting.applies());
        out.writeArrayFieldStart("choices");
        for (String choice : setting.choices()) {
            out.writeString(choice);
        }
        out.writeEndArray();
        out.writeEndObject();
    }

    private CompletionStage<Void> change(Exchange exchange) throws IOException {
        rules.apply(exchange.caller()).requireChanges();
        Map<String, String> wanted = Json.texts(exchange);
        // The value may be a secret.
        exchange.auditTarget(Json.text(wanted, "key"));
        return done(exchange, config.get().set(Json.text(wanted, "key"), Json.text(wanted, "value")));
    }

    private CompletionStage<Void> save(Exchange exchange) throws IOException {
        rules.apply(exchange.caller()).requireChanges();
        Json.texts(exchange);
        return done(exchange, "Saved to " + config.get().save());
    }

    private CompletionStage<Void> swap(Exchange exchange) throws IOException {
        rules.apply(exchange.caller()).requireChanges();
        Map<String, String> wanted = Json.texts(exchange);
        exchange.auditTarget(Json.text(wanted, "type") + " " + Json.text(wanted, "implementation"));
        return done(exchange, config.get().swap(Json.text(wanted, "type"), Json.text(wanted, "implementation")));
    }

    private static CompletionStage<Void> done(Exchange exchange, String text) {
        return Json.answer(exchange, out -> out.writeStringField("done", text));
    }
}
