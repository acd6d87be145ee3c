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

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.itests.architecture.Bundles.Row;
import org.w3c.dom.Document;
import org.w3c.dom.Element;

/** What the generated component descriptions say: components come and go without taking others with them. */
class ComponentsTest {
    /** Contracts whose implementation may be swapped while the peer runs. */
    private static final Set<String> SWAPPABLE = Set.of(
            "org.pinion.spi.http.HttpApi",
            "org.pinion.spi.consensus.Consensus",
            "org.pinion.spi.consensus.Membership",
            "org.pinion.spi.consensus.TrustPolicy",
            "org.pinion.spi.pintracker.PinTracker",
            "org.pinion.spi.monitor.Monitor",
            "org.pinion.spi.informer.Informer",
            "org.pinion.spi.allocator.Allocator",
            "org.pinion.spi.ipfsconnector.IpfsConnector",
            "org.pinion.spi.ipfsconnector.IpfsBlocks",
            "org.pinion.spi.ipfsconnector.IpfsRepo",
            "org.pinion.spi.ipfsconnector.IpfsSwarm",
            "org.pinion.spi.datastore.Datastore",
            "org.pinion.spi.adder.Adder");

    private static final Set<String> ONLY_TOLD = Set.of(
            "org.pinion.api.server.clusterhost org.pinion.spi.consensus.Consensus",
            "org.pinion.cli.shell.ClusterCommands org.pinion.spi.endpoint.internal.EndpointRegistry",
            "org.pinion.supervision.Supervisor org.pinion.spi.cluster.Health",
            "org.pinion.supervision.SystemdNotice org.pinion.spi.cluster.Health");

    record Component(Row row, String file, Element xml) {
        List<Element> references() {
            return elements("reference");
        }

        /** Names of the services that it publishes. */
        List<String> provided() {
            return elements("provide").stream()
                    .map(service -> service.getAttribute("interface"))
                    .toList();
        }

        private List<Element> elements(String name) {
            List<Element> list = new ArrayList<>();
            var nodes = xml.getElementsByTagName(name);
            for (int i = 0; i < nodes.getLength(); i++) {
                list.add((Element) nodes.item(i));
            }
            return list;
        }

        @Override
        public String toString() {
            return row + " " + file;
        }
    }

    static Stream<Component> components() {
        return Bundles.rows().stream().flatMap(row -> read(row).stream());
    }

    @ParameterizedTest
    @MethodSource("components")
    void referencesToSwappableTypesAreDynamicAndOptional(Component component) {
        assertThat(component.references())
                .filteredOn(reference -> SWAPPABLE.contains(reference.getAttribute("interface")))
                .allSatisfy(reference -> {
                    assertThat(reference.getAttribute("policy")).isEqualTo("dynamic");
                    assertThat(reference.getAttribute("cardinality")).startsWith("0..");
                });
    }

    @Test
    void everySwappableTypeHasAProviderAndSomebodyWhoNeedsIt() {
        Stream<String> declared = components().flatMap(component -> component.provided().stream());
        assertThat(Stream.concat(declared, usedBeside("org.pinion.spi.start.BackgroundStarts")))
                .containsAll(SWAPPABLE);
        Stream<String> parts = usedBeside("org.pinion.spi.part.Part");
        Stream<String> references = components()
                .flatMap(component -> component.references().stream())
                .map(reference -> reference.getAttribute("interface"));
        assertThat(Stream.concat(parts, references)).containsAll(SWAPPABLE);
    }

    /**
     * One component that may be away is a {@code Part}: it alone waits, and says in one way that nobody came. What stays is told
     * that somebody came, and never calls him.
     */
    @ParameterizedTest
    @MethodSource("components")
    void whatMayBeAwayIsAPart(Component component) {
        assertThat(component.references())
                .filteredOn(reference -> reference.getAttribute("cardinality").equals("0..1"))
                .extracting(
                        reference -> component.xml().getAttribute("name") + " " + reference.getAttribute("interface"))
                .isSubsetOf(ONLY_TOLD);
    }

    /** Besides contracts only what the components of one bundle need of each other is published. */
    @ParameterizedTest
    @MethodSource("components")
    void publishedServicesAreContracts(Component component) {
        assertThat(component.provided())
                .allMatch(service -> service.startsWith("org.pinion.spi.")
                        || service.startsWith("org.pinion.libp2p.api.")
                        // The cluster's plugins and the shell install through the supervision.
                        || service.equals("org.pinion.toolkit.internal.Deployments")
                        || service.equals("org.pinion.toolkit.internal.FeatureChanges")
                        // The bundles that print links and invitations ask those that know the addresses and the users.
                        || service.equals("org.pinion.toolkit.internal.ApiUrls")
                        || service.equals("org.pinion.toolkit.internal.UserInviter")
                        // The engines offer these to the swap through their library.
                        || service.equals("org.pinion.consensus.common.SwappableEngine")
                        || service.equals("org.pinion.consensus.common.SwapTarget")
                        // The gateway and the content endpoints share it through their library.
                        || service.equals("org.pinion.api.common.ClusterReads")
                        || service.equals("org.apache.felix.service.command.CommandSessionListener")
                        || service.startsWith(component.row().rootPackage() + "."));
    }

    @ParameterizedTest
    @MethodSource("components")
    void aConfiguredComponentIsNamedByItsBundle(Component component) {
        String pid = component.xml().getAttribute("configuration-pid");
        if ("require".equals(component.xml().getAttribute("configuration-policy"))) {
            // Without that attribute, the PID is the name of the component.
            String name = pid.isEmpty() ? component.xml().getAttribute("name") : pid;
            String bundle = component.row().rootPackage();
            if (!name.equals(bundle)) {
                assertThat(FeatureCatalog.ofBundle(name))
                        .as("a further section of %s has to lead to its feature", bundle)
                        .isPresent()
                        .isEqualTo(FeatureCatalog.ofBundle(bundle));
            }
        }
    }

    /** The names of all types that the users of one type depend on. */
    private static Stream<String> usedBeside(String name) {
        return Bundles.code().stream()
                .filter(type -> type.getDirectDependenciesFromSelf().stream()
                        .anyMatch(used -> used.getTargetClass().getName().equals(name)))
                .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
                .map(used -> used.getTargetClass().getName());
    }

    private static List<Component> read(Row row) {
        List<Component> components = new ArrayList<>();
        try (JarFile jar = row.jar()) {
            for (var entry : jar.stream()
                    .filter(e ->
                            e.getName().startsWith("OSGI-INF/") && e.getName().endsWith(".xml"))
                    .toList()) {
                try (InputStream in = jar.getInputStream(entry)) {
                    Document document = DocumentBuilderFactory.newInstance()
                            .newDocumentBuilder()
                            .parse(in);
                    components.add(new Component(row, entry.getName(), document.getDocumentElement()));
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (Exception e) {
            throw new IllegalStateException("component description of " + row, e);
        }
        return components;
    }
}
