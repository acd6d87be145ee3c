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
import static com.tngtech.archunit.core.domain.JavaCall.Predicates.target;
import static com.tngtech.archunit.core.domain.properties.HasName.Predicates.nameMatching;
import static com.tngtech.archunit.core.domain.properties.HasOwner.Predicates.With.owner;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;

import com.tngtech.archunit.base.DescribedPredicate;
import com.tngtech.archunit.core.domain.JavaCall;
import com.tngtech.archunit.core.domain.JavaClasses;
import org.junit.jupiter.api.Test;

/** Rules of style that the byte code shows. */
class CodeRulesTest {
    private static final String PROGRAMS = "org.pinion.cli..";
    /** The one bundle that makes threads and reads the clock for everybody else. */
    private static final String EXECUTORS = "org.pinion.exec..";

    private static final String NETWORK = "org.pinion.libp2p..";
    /** Has Netty's event loops, which are threads and timers of its own. */
    private static final String EVENT_LOOPS = "org.pinion.libp2p.host..";

    /** Classes of commands that only one program has; what both have stands in the catalogue once. */
    private static final String OWN_COMMANDS =
            "(Commands|CommandTable|Completion|ConfigCommands|ContextCommands|EventsCommand|MemberCommand)";

    private final JavaClasses code = Bundles.code();

    @Test
    void nobodySleeps() {
        noClasses().should().callMethodWhere(call("java.lang.Thread", "sleep")).check(code);
    }

    /** Libraries that have threads, Netty and Jetty, make theirs themselves. */
    @Test
    void threadsAndTimersComeFromTheExecutors() {
        noClasses()
                .that()
                .resideOutsideOfPackages(EXECUTORS, "org.pinion.cli.launcher..", "org.pinion.cli.ctl..")
                .should()
                .callConstructorWhere(call("java.lang.Thread|java.util.Timer", "<init>"))
                .orShould()
                .callMethodWhere(call("java.util.concurrent.Executors", "new.*"))
                .orShould()
                .callConstructorWhere(call(
                        "java.util.concurrent.(ThreadPoolExecutor|ScheduledThreadPoolExecutor|ForkJoinPool)", "<init>"))
                .check(code);
    }

    @Test
    void timeIsInjected() {
        noClasses()
                .that()
                .resideOutsideOfPackages(EXECUTORS, PROGRAMS)
                .should()
                .callMethodWhere(call("java.lang.System", "currentTimeMillis"))
                .orShould()
                .callMethodWhere(call("java.time.(Instant|LocalDateTime|ZonedDateTime|OffsetDateTime)", "now"))
                .check(code);
    }

    /** Event loops have timers of their own, and the client runs in programs too: these measure intervals themselves. */
    @Test
    void intervalsAreMeasuredByTheTicker() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        EXECUTORS, PROGRAMS, EVENT_LOOPS, "org.pinion.client..", "org.pinion.common.http.wire")
                .should()
                .callMethodWhere(call("java.lang.System", "nanoTime"))
                .check(code);
    }

    /** Event loops run here, so every wait has a bound; the reader of messages joins futures that are done. */
    @Test
    void theNetworkNeverWaitsWithoutABound() {
        noClasses()
                .that()
                .resideInAPackage(NETWORK)
                .and()
                .doNotHaveSimpleName("MessageReader")
                .should()
                .callMethodWhere(call("java.util.concurrent.CompletableFuture", "join"))
                .check(code);
    }

    /** A part waits for a service that is away; who asks the framework itself would have to do it again in his own way. */
    @Test
    void servicesAreFoundByParts() {
        noClasses()
                .that()
                .resideOutsideOfPackages(
                        "org.pinion.spi.part..", "org.pinion.config..", "org.pinion.supervision..", PROGRAMS)
                .should()
                .callMethodWhere(call("org.osgi.framework.BundleContext", "getService.*"))
                .orShould()
                .dependOnClassesThat()
                .resideInAPackage("org.osgi.util.tracker..")
                .check(code);
    }

    @Test
    void nettyStaysInTheNetworkHost() {
        noClasses()
                .that()
                .resideOutsideOfPackages("org.pinion.libp2p.host..")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("io.netty..")
                .check(code);
    }

    /** acme4j is built on it, and is loaded only for an order. */
    @Test
    void theSlowHttpClientOfTheJdkIsNotUsed() {
        noClasses()
                .that()
                .resideOutsideOfPackage("org.pinion.api.acme")
                .should()
                .dependOnClassesThat()
                .resideInAPackage("java.net.http..")
                .check(code);
    }

    /** Java by itself knows the authorities of its own store only, not those of the machine. */
    @Test
    void whoAsksOverHttpsTrustsWhomTheMachineTrusts() {
        noClasses()
                .that(describe(
                        "do not use SystemTrust",
                        type -> type.getDirectDependenciesFromSelf().stream()
                                .noneMatch(used ->
                                        used.getTargetClass().getName().equals("org.pinion.spi.tls.SystemTrust"))))
                .should()
                .callMethodWhere(call("java.net.URL", "openConnection"))
                .check(code);
    }

    @Test
    void nobodyWritesToTheConsoleButPrograms() {
        noClasses()
                .that()
                .resideOutsideOfPackages(PROGRAMS)
                .should()
                .accessField(System.class, "out")
                .orShould()
                .accessField(System.class, "err")
                .check(code);
    }

    @Test
    void commandsAreDescribedInTheCatalogue() {
        noClasses()
                .that()
                .resideOutsideOfPackage("org.pinion.client.catalogue..")
                .and()
                .haveNameNotMatching("org\\.pinion\\.cli\\.(ctl|shell)\\." + OWN_COMMANDS)
                .should()
                .callConstructorWhere(call("org.pinion.client.catalogue.Command", "<init>"))
                .check(code);
        // what is said of a pin or status is said by the catalogue, in every encoding
        noClasses()
                .that()
                .resideInAPackage(PROGRAMS)
                .should()
                .callMethodWhere(call("org.pinion.client.(TextRenderer|JsonRenderer)", "(pin|submitted|status)"))
                .check(code);
    }

    private static DescribedPredicate<JavaCall<?>> call(String owner, String name) {
        return target(owner(nameMatching(owner))).and(target(nameMatching(name)));
    }
}
