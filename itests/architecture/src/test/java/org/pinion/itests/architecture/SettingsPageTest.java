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

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.schema.Schema;
import org.pinion.config.view.SettingsTable;
import org.pinion.itests.testkit.GeneratedSection;

/** The settings reference is generated from the schemas of all bundles; {@code -Dpinion.pages.write=true} rewrites it. */
@Tag("slow")
class SettingsPageTest {
    private final Schema schema = JarSchemas.of(Bundles.ROOT);

    @Test
    void theSchemasOfAllBundlesAreValidAndDescribed() {
        assertThat(schema.problems()).isEmpty();
        assertThat(schema.sections())
                .hasSizeGreaterThan(20)
                .allSatisfy(section ->
                        assertThat(section.description()).as(section.label()).endsWith("."));
    }

    @Test
    void theReferenceHasATableForEverySection() throws Exception {
        GeneratedSection tables = new GeneratedSection("reference/settings.md", "settings");
        schema.sections()
                .forEach(section ->
                        tables.markdown("## `" + section.label() + "`").markdown(SettingsTable.of(section)));
        tables.verify();
    }
}
