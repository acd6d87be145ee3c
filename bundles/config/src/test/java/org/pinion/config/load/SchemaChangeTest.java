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
package org.pinion.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.config.PeerDir;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.schema.SchemaBuilder;
import org.pinion.config.schema.SchemaSource;
import org.pinion.config.view.ClusterWideSettings;
import org.pinion.config.view.RedactedConfig;
import org.pinion.config.view.SchemaCatalog;
import org.pinion.spi.config.internal.SettingDescription;

/** What becomes of a running configuration when a bundle brings a schema, or another version of it. */
class SchemaChangeTest {
    private static final String TTL = """
            "metric_ttl": {"type": "duration", "default": "30s", "greater_than": "0s", "description": "TTL."}""";
    private static final String MODE = """
            "mode": {"type": "string", "default": "fast", "one_of": ["fast", "safe"], "applies": "peer_restart",
                "shared": true, "description": "Mode."}""";
    private static final String LICENCE = """
            "licence": {"type": "string", "secret": true, "description": "Key."}""";

    @TempDir
    Path dir;

    private ConfigRevision start(String label, String json) {
        PeerDir.fresh(dir).set(label.replace('.', '/'), json).set("api", "");
        ConfigRevision first = ConfigRevision.first(LoadedConfig.of(dir, Map.of()), DaemonFlags.NONE);
        assertThat(first.faults()).isEmpty();
        return first;
    }

    private static ConfigRevision install(ConfigRevision running, String label, String... keys) {
        SchemaBuilder builder = new SchemaBuilder();
        JarSchemas.ofDistribution(builder::add);
        String text = "{\"sections\": {\"" + label + "\": {\"keys\": {" + String.join(",", keys) + "}}}}";
        builder.add(new SchemaSource("org.example.cores", "cores.jar", text));
        running.loaded().declare(builder.build());
        ConfigRevision next = running.redeclared(DaemonFlags.NONE);
        assertThat(next.faults()).isEmpty();
        return next;
    }

    private static ConfigRevision set(ConfigRevision running, String label, String path, String value) {
        ConfigDocument document = running.document().copy();
        document.set(label, path, value);
        LoadedConfig loaded = running.loaded();
        return running.next(loaded.with(new ServiceFile.Raw(document.json(), loaded.origin())), DaemonFlags.NONE);
    }

    private static Map<String, Object> cores(ConfigRevision revision) {
        return revision.selection().active().get("org.pinion.informer.cores").properties();
    }

    @Test
    void aRunningSectionGetsTheDefaultsOfEachVersionEvenOfKeysThatNeedARestart() {
        ConfigRevision first = install(start("informer.cores", "{}"), "informer.cores", TTL);
        assertThat(cores(first)).containsEntry("metric.ttl", "30s").doesNotContainKey("mode");

        ConfigRevision second = install(first, "informer.cores", TTL, MODE);

        assertThat(cores(second)).containsEntry("mode", "fast");
        assertThat(cores(set(second, "informer.cores", "mode", "safe"))).containsEntry("mode", "fast");
        assertThat(ClusterWideSettings.of(second)).containsEntry("informer.cores.mode", "\"fast\"");
        assertThat(new RedactedConfig(second).keys()).contains("informer.cores.mode");
        assertThat(new SchemaCatalog(second.loaded()::schema).keys("informer.cores"))
                .last()
                .isEqualTo(new SettingDescription(
                        "informer.cores",
                        "mode",
                        "Mode.",
                        "string, fast or safe",
                        "fast",
                        "needs a restart of the peer",
                        false,
                        List.of("fast", "safe")));
    }

    @Test
    void aValueThatTheNewSchemaRefusesBlocksNoOtherChangeAndCanBeCorrected() {
        ConfigRevision running =
                install(start("informer.cores", "{\"metric_ttl\":\"banana\"}"), "informer.cores", TTL, MODE);
        assertThat(running.loaded().deferredFaults())
                .singleElement()
                .asString()
                .contains("informer.cores.metric_ttl = \"banana\": must be a duration");
        assertThat(cores(running)).containsEntry("metric.ttl", "banana");

        ConfigRevision other = set(running, "informer.disk", "metric_ttl", "5s");
        assertThat(other.faults()).isEmpty();
        assertThat(set(other, "informer.cores", "metric_ttl", "cherry").faults())
                .hasSize(1);

        ConfigRevision corrected = set(other, "informer.cores", "metric_ttl", "5s");
        assertThat(corrected.faults()).isEmpty();
        assertThat(corrected.loaded().deferredFaults()).isEmpty();
        assertThat(cores(corrected)).containsEntry("metric.ttl", "5s").containsEntry("mode", "fast");
    }

    @Test
    void aSecretIsHiddenAlsoInASectionThatDoesNotRun() {
        ConfigRevision running = install(start("monitor.other", "{\"licence\":\"hunter2\"}"), "monitor.other", LICENCE);

        assertThat(running.runs("monitor.other")).isFalse();
        assertThat(new RedactedConfig(running).text("")).contains("licence").doesNotContain("hunter2");
    }

    @Test
    void aSecretIsHiddenWhileAnotherValueKeepsItsSchemaFromApplying() {
        ConfigRevision running = install(
                start("informer.cores", "{\"metric_ttl\":\"banana\",\"licence\":\"hunter2\"}"),
                "informer.cores",
                TTL,
                LICENCE);

        assertThat(new RedactedConfig(running).text("")).contains("banana").doesNotContain("hunter2");
    }
}
