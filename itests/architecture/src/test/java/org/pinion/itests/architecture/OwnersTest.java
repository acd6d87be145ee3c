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

import static com.tngtech.archunit.base.DescribedPredicate.describe;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** One class knows the marks of owners, and one path writes pins. */
class OwnersTest {
    private static final Pattern MARK = Pattern.compile("pinion\\.(requests|claimed|owners)");

    @Test
    void onlyOwnerMarksKnowsTheKeysOfTheMarks() throws IOException {
        List<String> users = new ArrayList<>();
        try (Stream<Path> files = Files.walk(Path.of("..", "..", "bundles"))) {
            for (Path file : files.filter(path -> path.toString().matches(".*/src/main/.*\\.(java|js)"))
                    .toList()) {
                if (MARK.matcher(Files.readString(file)).find()) {
                    users.add(file.getFileName().toString());
                }
            }
        }
        assertThat(users).containsExactly("OwnerMarks.java");
    }

    /** The RPC server passes on the writes of other peers. */
    @Test
    void onlyTheConsensusGatewayCallsTheConsensus() {
        noClasses()
                .that()
                .haveNameNotMatching("org\\.pinion\\.(cluster\\.common\\.ConsensusGateway|rpc\\.ServerMethods)")
                // It repeats the gateway's own calls after a swap of the consensus.
                .and()
                .doNotHaveFullyQualifiedName("org.pinion.consensus.common.EngineGate")
                // The contract's default overload calls its other one.
                .and()
                .doNotHaveFullyQualifiedName("org.pinion.spi.consensus.internal.ConditionalConsensus")
                .should()
                .accessTargetWhere(
                        describe(
                                "a write of a pin",
                                access -> access.getTarget()
                                        .getFullName()
                                        .matches(
                                                "org\\.pinion\\.spi\\.consensus\\.\\w*Consensus\\.(logPin|logUnpin|write)\\(.*")))
                .check(Bundles.code());
    }

    @Test
    void theClusterKnowsNeitherRequestsNorNames() {
        noClasses()
                .that()
                .resideInAPackage("org.pinion.cluster..")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org\\.pinion\\.spi\\.(names\\..*|access\\.PinRequests?)")
                .check(Bundles.code());
    }
}
