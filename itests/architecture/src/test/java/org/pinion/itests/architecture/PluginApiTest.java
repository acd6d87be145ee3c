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
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.lang.model.element.ElementKind;
import javax.lang.model.element.Modifier;
import javax.lang.model.element.TypeElement;
import javax.lang.model.util.ElementFilter;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.osgi.annotation.versioning.ConsumerType;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.itests.architecture.PluginExamples.Use;

/** Keeps the marks of the plugin API, the overview of its Javadoc, the archetype and the samples in step. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PluginApiTest {
    /** The qualified name of one of Pinion's top-level types, which also begins the name of a nested type. */
    private static final Pattern TOP_LEVEL = Pattern.compile("org\\.pinion\\.(?:[a-z0-9]+\\.)*[A-Z]\\w*");

    private Set<String> api;
    private PluginOverview overview;
    private PluginExamples examples;

    @BeforeAll
    void read() throws IOException {
        api = PluginApiTypes.read();
        overview = PluginOverview.read();
        examples = new PluginExamples();
    }

    @Test
    void theArchetypeAndTheSamplesUseOnlyThePluginApi() {
        assertThat(examples.uses())
                .anyMatch(use -> use.file().startsWith("archetype/"))
                .anyMatch(use -> use.file().contains("/samples/"));

        assertThat(examples.uses().stream().filter(use -> namesOwnType(use.type())))
                .as("uses of Pinion's own types; use the plugin API, or mark the type with @PluginApi")
                .isEmpty();
    }

    @Test
    void theArchetypeAndTheSamplesImplementNoProviderType() {
        assertThat(examples.implementations().stream().map(Use::type))
                .contains(type("org.pinion.spi.informer.Informer"), type("org.pinion.toolkit.job.Job.Step"));

        assertThat(examples.implementations().stream().filter(use -> isProviderType(use.type())))
                .as("implementations that the next minor version of a package can break")
                .isEmpty();
    }

    @Test
    void everyInterfaceSaysWhoImplementsIt() {
        assertThat(api.stream().map(this::type).flatMap(PluginApiTest::withNestedTypes))
                .filteredOn(PluginApiTest::isOpenInterface)
                .isNotEmpty()
                .filteredOn(type -> isConsumerType(type) == isProviderType(type))
                .as("interfaces that need exactly one of @ConsumerType and @ProviderType")
                .isEmpty();
    }

    @Test
    void theOverviewBeginsWithItsOnlyTable() {
        assertThat(overview.html()).containsPattern("<body>\\s*<table").containsOnlyOnce("<table");
    }

    @Test
    void theTableAsksOnlyForConsumerTypes() {
        assertThat(overview.typesToImplement())
                .isNotEmpty()
                .filteredOn(name -> !isConsumerType(type(name)))
                .as("types in the table without @ConsumerType")
                .isEmpty();
    }

    @Test
    void theTypesOfTheTableCanBeImplementedWithThePluginApiAlone() {
        List<String> methods = overview.typesToImplement().stream()
                .map(this::type)
                .flatMap(type -> ElementFilter.methodsIn(examples.elements().getAllMembers(type)).stream())
                .filter(method -> method.getModifiers().contains(Modifier.ABSTRACT))
                .map(method -> method.getEnclosingElement() + "." + method.getSimpleName() + method.asType())
                .toList();

        assertThat(methods)
                .isNotEmpty()
                .filteredOn(this::namesOwnType)
                .as("abstract methods with one of Pinion's own types")
                .isEmpty();
    }

    @Test
    void theOverviewLinksOnlyToThePluginApi() {
        assertThat(overview.linkedTypes())
                .filteredOn(this::namesOwnType)
                .as("types in overview.html without @PluginApi")
                .isEmpty();
    }

    @Test
    void theOverviewIntroducesEveryInterface() {
        assertThat(api)
                .filteredOn(name -> isOpenInterface(type(name)))
                .filteredOn(name -> !overview.linkedTypes().contains(name))
                .as("interfaces with @PluginApi that overview.html lacks")
                .isEmpty();
    }

    @Test
    void onlyTheBundlesThatTheJavadocReadsHaveMarks() {
        assertThat(api).allMatch(name -> name.matches("org\\.pinion\\.(spi|toolkit|json|ipld)\\..*"));
    }

    @Test
    void everyOtherExportedPackageIsMarkedAsInternal() throws IOException {
        Map<String, String> published = new TreeMap<>();
        for (Bundles.Row bundle : Bundles.rows()) {
            published.putAll(Headers.packages(bundle.header("Export-Package")));
        }
        published.keySet().removeIf(name -> !name.startsWith("org.pinion."));
        published.values().removeIf(parameters -> parameters.contains("x-internal:=true"));

        assertThat(published.values()).allMatch(parameters -> parameters.contains("version=\"1."));
        assertThat(published.keySet())
                .as("plugin-api-packages in pom.xml")
                .hasSameElementsAs(api.stream()
                        .map(name -> name.substring(0, name.lastIndexOf('.')))
                        .toList());
    }

    /** Whether the text of a type or a signature has one of Pinion's types that is not in the plugin API. */
    private boolean namesOwnType(Object text) {
        return !TOP_LEVEL
                .matcher(text.toString())
                .results()
                .map(MatchResult::group)
                .allMatch(api::contains);
    }

    private TypeElement type(String name) {
        TypeElement type = examples.elements().getTypeElement(name);
        assertThat(type).as("the type %s", name).isNotNull();
        return type;
    }

    private static Stream<TypeElement> withNestedTypes(TypeElement type) {
        return Stream.concat(
                Stream.of(type),
                ElementFilter.typesIn(type.getEnclosedElements()).stream().flatMap(PluginApiTest::withNestedTypes));
    }

    private static boolean isOpenInterface(TypeElement type) {
        return type.getKind() == ElementKind.INTERFACE
                && type.getModifiers().contains(Modifier.PUBLIC)
                && !type.getModifiers().contains(Modifier.SEALED);
    }

    private static boolean isConsumerType(TypeElement type) {
        return type.getAnnotation(ConsumerType.class) != null;
    }

    private static boolean isProviderType(TypeElement type) {
        return type.getAnnotation(ProviderType.class) != null;
    }
}
