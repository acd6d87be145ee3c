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
package org.pinion.config.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.config.PeerDir;
import org.pinion.config.PeerFiles;
import org.pinion.config.load.ComponentSelection;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.SchemaBuilder;
import org.pinion.config.schema.SchemaSource;
import org.pinion.spi.config.internal.ConfigFiles.Reading;
import org.pinion.spi.config.internal.ConfigFiles.Setting;

/** The offline commands validate the sections of jars in {@code deploy/} like those of the distribution. */
class JarSchemasTest {
    private static final String CORES = """
            {"sections": {"informer.cores": {"keys": {
              "metric_ttl": {"type": "duration", "default": "30s", "greater_than": "0s", "description": "TTL."},
              "licence": {"type": "string", "secret": true, "pattern": "[0-9]*", "message": "bad {value}", "description": "Key."}
            }}}}
            """;

    @TempDir
    Path dir;

    private PeerDir peer;

    @BeforeEach
    void init() {
        peer = PeerDir.fresh(dir);
    }

    private Path deploy(String file, String bundle, String schema) throws IOException {
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().put(Attributes.Name.MANIFEST_VERSION, "1.0");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", bundle + ";singleton:=true");
        Path jar = Files.createDirectories(dir.resolve("deploy")).resolve(file);
        try (JarOutputStream out = new JarOutputStream(Files.newOutputStream(jar), manifest)) {
            out.putNextEntry(new JarEntry(SchemaSource.RESOURCE));
            out.write(schema.getBytes(UTF_8));
        }
        return jar;
    }

    private List<String> warnings() {
        Reading reading = peer.read(Map.of());
        assertThat(reading.faults()).isEmpty();
        return reading.notes().stream()
                .filter(note -> note.startsWith("warning: "))
                .toList();
    }

    @Test
    void aWrongValueIsRefusedInTheWordsThatABuiltInSectionGets() throws Exception {
        peer.set("informer/cores", "{\"metric_ttl\":\"banana\"}");
        assertThat(peer.faults()).isEmpty();

        deploy("cores.jar", "org.example.cores", CORES);
        peer.set("informer/tags/metric_ttl", "\"banana\"");

        List<String> faults = peer.faults();
        assertThat(faults).hasSize(2);
        assertThat(faults.get(1))
                .contains("informer.cores.metric_ttl = \"banana\": must be a duration")
                .isEqualTo(faults.get(0).replace("tags", "cores"));
    }

    @Test
    void defaultsVariablesAndSecretsComeFromTheSchema() throws Exception {
        deploy("cores.jar", "org.example.cores", CORES);
        peer.set("informer/cores", "{\"licence\":\"4711\"}");

        ActiveSection cores = peer.active().get("org.pinion.informer.cores");
        assertThat(cores.properties()).containsEntry("metric.ttl", "30s").doesNotContainKey("licence");
        assertThat(cores.secrets()).containsEntry("licence", "4711");
        assertThat(new PeerFiles().settings(dir, Map.of("CLUSTER_CORES_METRICTTL", "1m"), Map.of()))
                .contains(
                        new Setting("informer.cores.metric_ttl", "\"1m0s\"", "CLUSTER_CORES_METRICTTL"),
                        new Setting(
                                "informer.cores.licence", "***", peer.service().toString()));
        assertThat(peer.faults("CLUSTER_CORES_LICENCE", "hunter2"))
                .singleElement()
                .asString()
                .contains("CLUSTER_CORES_LICENCE")
                .doesNotContain("hunter2");
    }

    @Test
    void anApiGetsTheSharedKeysAndTheirChecksFromTheTemplate() throws Exception {
        deploy("count.jar", "org.example.count", """
                {"sections": {"api.count": {"include": ["http"],
                  "keys": {"http_listen_multiaddress": {"default": "/ip4/127.0.0.1/tcp/9199"}}}}}
                """);
        peer.set("api/count", "{}");
        assertThat(peer.read(Map.of()).listeners())
                .anyMatch(listener -> listener.section().equals("api.count")
                        && listener.address().toString().endsWith("/9199"));

        peer.set(
                "api/count", "{\"idle_timeout\":\"-1s\",\"ssl_cert_file\":\"none.pem\",\"ssl_key_file\":\"none.pem\"}");
        assertThat(peer.faults())
                .hasSize(3)
                .anyMatch(fault -> fault.contains("count.idle_timeout is invalid"))
                .anyMatch(fault -> fault.contains("api.count.ssl_key_file"));
    }

    @Test
    void theExamplesOfTheManualAreValidAndGiveTheErrorThatItQuotes() throws Exception {
        String page = Files.readString(Path.of(System.getProperty("pinion.root"), "bundles/config/README.md"));
        List<String> examples = Pattern.compile("```json(.*?)```", Pattern.DOTALL)
                .matcher(page)
                .results()
                .map(match -> match.group(1))
                .toList();
        for (int i = 0; i < examples.size(); i++) {
            deploy(i + ".jar", "org.example.n" + i, examples.get(i));
        }
        assertThat(warnings()).isEmpty();

        peer.set("informer/weather", "{\"metric_ttl\":\"2h\",\"station\":{\"url\":\"https://example.org\"}}");

        assertThat(peer.faults()).hasSize(1);
        assertThat(page).contains(peer.faults().get(0).replace(dir + "/", ""));
    }

    @Test
    void aNewerVersionOfABuiltInBundleAddsAKey() throws Exception {
        deploy("numpin.jar", "org.pinion.informer.numpin", CORES.replace("cores", "numpin"));
        peer.set("informer/numpin", "{\"licence\":\"x\"}");

        assertThat(peer.faults()).singleElement().asString().contains("informer.numpin.licence");
    }

    @Test
    void aSecondDeclarationOfASectionIsReportedWithBothJarsAndIgnored() throws Exception {
        Path first = deploy("a.jar", "org.example.a", CORES);
        Path second = deploy("b.jar", "org.example.b", CORES.replace("30s", "1s"));
        peer.set("informer/cores", "{}");

        assertThat(warnings())
                .singleElement()
                .asString()
                .startsWith("warning: " + second)
                .contains("informer.cores", first.toString());
        assertThat(peer.active().get("org.pinion.informer.cores").properties()).containsEntry("metric.ttl", "30s");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "}}}}|}}|line 5",
                "\"secret\"|\"secert\"|informer.cores: licence: unknown attribute \"secert\"",
                "\"duration\"|\"time\"|metric_ttl: type is \"time\", must be one of boolean, duration",
                "\"30s\"|30|metric_ttl: default is 30, must be a duration",
                "\"30s\"|\"0s\"|default is \"0s\", must be more than 0s",
                "\"TTL.\"|\"\"|metric_ttl: description is missing",
                "[0-9]*|[0-9|pattern is no regular expression",
                "\"pattern\"|\"min\"|min needs the type integer",
                "licence|metric.ttl|metric_ttl and metric.ttl would both be the property metric.ttl",
                "licence|metric_ttl.x|metric_ttl is a key, so it cannot contain metric_ttl.x",
                "informer.cores|gadget.cores|the label must be TYPE.NAME",
                "informer.cores|cluster|org.pinion.config declares this section",
                "{\"keys\"|{\"include\":[\"nothing\"],\"keys\"|includes the template \"nothing\", which no bundle declares",
                "{\"keys\"|{\"checks\":[{\"check\":\"magic\"}],\"keys\"|unknown check \"magic\"",
                "{\"keys\"|{\"checks\":[{\"check\":\"at_most\",\"keys\":[\"metric_ttl\"]}],\"keys\"|needs keys of the types",
                "{\"keys\"|{\"checks\":[{\"check\":\"at_most\",\"keys\":[\"x\"]}],\"keys\"|the section has no key x"
            })
    void anInvalidSchemaIsReportedWithJarAndCauseAndItsSectionRunsUnchecked(String right, String wrong, String cause)
            throws Exception {
        Path jar = deploy("cores.jar", "org.example.cores", CORES.replace(right, wrong));
        peer.set("informer/cores", "{\"metric_ttl\":\"banana\"}");

        assertThat(warnings())
                .singleElement()
                .asString()
                .startsWith("warning: " + jar)
                .contains(cause);
        assertThat(peer.active().get("org.pinion.informer.cores").properties()).containsEntry("metric.ttl", "banana");
    }

    @Test
    void aDamagedJarIsReportedAndOneThatIsStillBeingCopiedIsSkipped() throws Exception {
        Path deploy = Files.createDirectories(dir.resolve("deploy"));
        Files.writeString(deploy.resolve(".half.jar"), "PK");
        Path damaged = Files.writeString(deploy.resolve("damaged.jar"), "PK");

        assertThat(warnings())
                .singleElement()
                .asString()
                .startsWith("warning: " + damaged + ": its schema cannot be read");
    }

    @Test
    void theSectionsOfBundlesThatAreNotInstalledStillRunAndKeepTheirSecrets() {
        peer.set("api/restapi/basic_auth_credentials", "{\"admin\":\"hunter2\"}")
                .set("ipfs_connector/ipfshttp/node_authorization", "\"bearer:hunter2\"")
                .set("pin_tracker", "");

        LoadedConfig loaded = LoadedConfig.of(dir, Map.of(), DaemonFlags.NONE, new SchemaBuilder().build());
        ComponentSelection selection = ComponentSelection.of(loaded, DaemonFlags.NONE);

        assertThat(loaded.faults()).isEmpty();
        assertThat(selection.active().keySet())
                .containsExactlyInAnyOrderElementsOf(peer.active().keySet().stream()
                        .filter(pid ->
                                !pid.matches("org\\.pinion\\.(maintenance\\.(?!repair).*|names\\..*|access\\.audit)"))
                        .toList());
        assertThat(selection.store().orElseThrow().folder()).isEqualTo(dir.resolve("pinion/data"));
        assertThat(selection.active().values())
                .noneMatch(section -> section.properties().toString().contains("hunter2"));
    }
}
