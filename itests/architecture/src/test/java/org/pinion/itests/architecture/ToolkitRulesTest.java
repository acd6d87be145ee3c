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

import java.util.LinkedHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Features use the one mechanism that the toolkit has for each job. */
class ToolkitRulesTest {
    private static final String[] FEATURES = Stream.of(
                    "maintenance",
                    "access",
                    "names",
                    "webhooks",
                    "denylist",
                    "invitations",
                    "plugins",
                    "buckets",
                    "claims",
                    "api.s3",
                    "api.acme",
                    "api.content",
                    "api.gateway")
            .map(bundle -> "org.pinion." + bundle + "..")
            .toArray(String[]::new);

    @Test
    void aFeatureHasJobsInsteadOfTimers() {
        noClasses()
                .that()
                .resideInAnyPackage(FEATURES)
                .should()
                .accessTargetWhere(describe(
                        "a timer",
                        access -> access.getTarget()
                                .getFullName()
                                .matches(".*\\.(Lane\\.schedule|CompletableFuture\\.delayedExecutor)\\(.*")))
                .check(Bundles.code());
    }

    /** Backups and imports copy all tables, whatever their rows are. The configuration lies below the toolkit. */
    @Test
    void recordsAreReadAndWrittenThroughTables() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "org.pinion.spi..",
                        "org.pinion.toolkit.table..",
                        "org.pinion.consensus..",
                        "org.pinion.state",
                        "org.pinion.config",
                        "org.pinion.cluster.backup")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org\\.pinion\\.spi\\.records\\.(ClusterRecords|RecordListener)")
                .check(Bundles.code());
    }

    @Test
    void peersAreAskedThroughTypedQueries() {
        noClasses()
                .that()
                .resideOutsideOfPackages("org.pinion.spi.query", "org.pinion.toolkit.query", "org.pinion.rpc")
                .should()
                .dependOnClassesThat()
                .haveNameMatching("org\\.pinion\\.spi\\.query\\.(PeerQueries|QueryHandler)")
                .check(Bundles.code());
    }

    /** {@code libp2p/api} is a contract, and may import no library. */
    @Test
    void thereIsOneBoundedMap() {
        noClasses()
                .that()
                .resideOutsideOfPackages("org.pinion.common", "org.pinion.libp2p.api")
                .should()
                .beAssignableTo(LinkedHashMap.class)
                .check(Bundles.code());
    }

    @Test
    void theApisAddThroughOneClass() {
        noClasses()
                .that()
                .resideInAnyPackage("org.pinion.api..", "org.pinion.names.publisher..")
                .and()
                .doNotHaveFullyQualifiedName("org.pinion.api.common.pins.ContentAdds")
                .should()
                .callMethodWhere(describe(
                        "an adder is the target",
                        call -> call.getTargetOwner()
                                .getName()
                                .matches("org\\.pinion\\.(spi\\.adder|toolkit\\.internal)\\.\\w*Adder")))
                .check(Bundles.code());
    }

    @Test
    void bucketsAndTheS3ApiUseOnlyWhatAThirdPartyCan() {
        noClasses()
                .that()
                .resideInAnyPackage("org.pinion.buckets..", "org.pinion.api.s3..")
                .should()
                .dependOnClassesThat()
                .resideInAnyPackage("org.pinion.toolkit.internal..", "org.pinion.api.common..")
                .check(Bundles.code());
    }
}
