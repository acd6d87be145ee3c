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
package org.pinion.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import aQute.bnd.header.Parameters;
import aQute.bnd.osgi.Domain;
import aQute.bnd.version.MavenVersion;
import aQute.bnd.version.Version;
import aQute.bnd.version.VersionRange;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.pinion.itests.testkit.Program;

/** Compares this build with the unpacked archive of the last release. */
@EnabledIfEnvironmentVariable(
        named = "PINION_EARLIER",
        matches = ".+",
        disabledReason = "needs the last release, which ./pinion test --integration builds")
@Tag("slow")
class LastReleaseTest {
    /** The bundles that others compile against: values, contracts, the toolkit and the Java client. */
    private static final String CONTRACTS =
            "org\\.pinion\\.(ipld\\..*|spi|libp2p\\.api|client|cli\\.catalogue|common|json|toolkit)";

    private final Path release = Path.of(System.getenv("PINION_EARLIER"));

    @Test
    void theVersionIsHigherThanTheLastRelease() throws IOException {
        assertThat(version(Program.distribution()))
                .as("the version in .mvn/maven.config, against that of the commit in etc/build/last-release.txt")
                .isGreaterThan(version(release));
    }

    @Test
    void aContractThatChangedHasTheVersionThatItNeeds() throws Exception {
        Set<String> pluginApi = PluginApiTypes.read();
        Predicate<String> isDocumented =
                type -> pluginApi.contains(type) || !type.matches("org\\.pinion\\.(spi|toolkit)\\..*");

        assertThat(ContractBaseline.violations(contracts(release), contracts(Program.distribution()), isDocumented))
                .isEmpty();
    }

    /** A bundle that implements a provider type imports only one minor version of its package. */
    @Test
    void theSamplesOfTheReleaseFindTheirImports() throws IOException {
        Parameters exports = new Parameters();
        for (Path contract : contracts(Program.distribution())) {
            exports.putAll(Domain.domain(contract.toFile()).getExportPackage());
        }
        List<String> imports = new ArrayList<>();
        try (Stream<Path> samples = Files.list(release.resolve("samples"))) {
            for (Path sample :
                    samples.filter(file -> file.toString().endsWith(".jar")).toList()) {
                Domain.domain(sample.toFile()).getImportPackage().forEach((name, range) -> {
                    if (name.startsWith("org.pinion.")) {
                        imports.add(name);
                        assertThat(exports).containsKey(name);
                        assertThat(new Version(exports.get(name).getVersion()))
                                .as("%s, of which %s imports %s", name, sample.getFileName(), range)
                                .matches(new VersionRange(range.getVersion())::includes);
                    }
                });
            }
        }

        assertThat(imports).contains("org.pinion.spi.exec");
    }

    private static MavenVersion version(Path distribution) throws IOException {
        return new MavenVersion(
                contracts(distribution).get(0).getParent().getFileName().toString());
    }

    /** The distribution has Maven's layout: ARTIFACT/VERSION/FILE. */
    private static List<Path> contracts(Path distribution) throws IOException {
        Path bundles = distribution.resolve("system/org/pinion");
        try (Stream<Path> files = Files.walk(bundles)) {
            List<Path> jars = files.filter(file -> file.toString().endsWith(".jar"))
                    .filter(jar -> bundles.relativize(jar).getName(0).toString().matches(CONTRACTS))
                    .sorted()
                    .toList();
            assertThat(jars).as("the contracts of %s", distribution).hasSizeGreaterThanOrEqualTo(9);
            return jars;
        }
    }
}
