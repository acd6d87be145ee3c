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

import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Rules for the packages inside the bundles. */
class BundlePackagesTest {
    /** The classes with behaviour that {@code spi} has released. Nothing is added to this list. */
    private static final Path RELEASED_UTILITIES = Bundles.ROOT.resolve("etc/build/spi-utilities.txt");

    @Test
    void spiGainsContractsAndValuesButNoUtilities() {
        List<String> classes = Bundles.code().stream()
                .filter(type -> (type.getPackageName() + ".").startsWith("org.pinion.spi."))
                .filter(JavaClass::isTopLevelClass)
                .filter(type -> !type.isInterface() && !type.isRecord() && !type.isEnum())
                .filter(type -> !type.isAssignableTo(Throwable.class))
                // A value with a builder is a class, so that it can gain fields without breaking callers.
                .filter(type -> !Bundles.code().contain(type.getName() + "$Builder"))
                .map(JavaClass::getName)
                .toList();
        assertThat(classes)
                .as("spi takes only interfaces, values and exceptions; put a utility into a library bundle")
                .isNotEmpty()
                .isSubsetOf(Bundles.lines(RELEASED_UTILITIES));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "cluster",
                "config",
                "api.server",
                "consensus.crdt",
                "consensus.raft",
                "ipfsconnector.embedded",
                "pintracker.common"
            })
    void thePackagesOfALargeBundleFormNoCycle(String bundle) {
        slices().matching("org.pinion." + bundle + ".(*)..")
                .should()
                .beFreeOfCycles()
                .check(Bundles.code());
    }

    @Test
    void everyPackageSaysWhatItOwns() throws IOException {
        for (Bundles.Row bundle : Bundles.rows()) {
            Path ours = bundle.sources().resolve("org/pinion");
            if (!Files.isDirectory(ours)) {
                continue;
            }
            try (Stream<Path> files = Files.walk(ours)) {
                for (Path file : files.filter(Files::isRegularFile).toList()) {
                    assertThat(file.resolveSibling("package-info.java"))
                            .content()
                            .contains("/**");
                }
            }
        }
    }
}
