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

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.pinion.json.PlainJson;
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
        SettingsCatalog schema = catalog.get();
        Map<String, String> sections = new LinkedHashMap<>();
        Map<String, Object> described = new LinkedHashMap<>();
        for (String section : schema.sections()) {
            sections.put(section, schema.description(section));
            schema.keys(section).forEach(setting -> described.put(setting.key(), json(setting)));
        }
        String obstacle = rules.apply(exchange.caller()).obstacle();
        PlainJson.Raw settings = new PlainJson.Raw(live.show(""));
        return ConsoleBodies.answer(
                exchange,
                PlainJson.object(
                        "obstacle",
                        obstacle,
                        "settings",
                        settings,
                        "keys",
                        live.keys(),
                        "sections",
                        sections,
                        "schema",
                        described));
    }

    private static Object json(SettingDescription setting) {
        return PlainJson.object(
                "description",
                setting.description(),
                "allowed",
                setting.allowed(),
                "default",
                setting.defaultValue(),
                "applies",
                setting.applies(),
                "choices",
                setting.choices());
    }

    private CompletionStage<Void> change(Exchange exchange) throws IOException {
        rules.apply(exchange.caller()).requireChanges();
        Map<String, String> wanted = ConsoleBodies.texts(exchange);
        // The value may be a secret.
        exchange.auditTarget(ConsoleBodies.text(wanted, "key"));
        return done(exchange, config.get().set(ConsoleBodies.text(wanted, "key"), ConsoleBodies.text(wanted, "value")));
    }

    private CompletionStage<Void> save(Exchange exchange) throws IOException {
        rules.apply(exchange.caller()).requireChanges();
        ConsoleBodies.texts(exchange);
        return done(exchange, "Saved to " + config.get().save());
    }

    private CompletionStage<Void> swap(Exchange exchange) throws IOException {
        rules.apply(exchange.caller()).requireChanges();
        Map<String, String> wanted = ConsoleBodies.texts(exchange);
        exchange.auditTarget(ConsoleBodies.text(wanted, "type") + " " + ConsoleBodies.text(wanted, "implementation"));
        return done(
                exchange,
                config.get().swap(ConsoleBodies.text(wanted, "type"), ConsoleBodies.text(wanted, "implementation")));
    }

    private static CompletionStage<Void> done(Exchange exchange, String text) {
        return ConsoleBodies.answer(exchange, Map.of("done", text));
    }
}
