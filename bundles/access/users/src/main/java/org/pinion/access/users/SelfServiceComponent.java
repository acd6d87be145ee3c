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
package org.pinion.access.users;

import java.util.Map;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.SelfService;

/** Offers the section {@code access.selfservice} to the bundles that enforce it. It runs only while that section is set. */
@Component(
        name = "org.pinion.access.selfservice",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class SelfServiceComponent {
    private final Parts parts;

    /** A change of the section restarts the component. */
    @Activate
    public SelfServiceComponent(BundleContext context, Map<String, Object> section) {
        SectionValues values = SectionValues.of(section);
        parts = new Parts(context);
        parts.provide(
                SelfService.class,
                new SelfService(values.flag("tokens"), values.flag("restore"), values.count("names")));
    }

    @Deactivate
    void close() {
        parts.close();
    }
}
