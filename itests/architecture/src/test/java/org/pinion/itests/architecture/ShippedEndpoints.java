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

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pinion.api.restapi.DeclarationReader;
import org.pinion.spi.endpoint.Endpoint;

/** The endpoints that the built bundles declare. */
final class ShippedEndpoints {
    private static final Map<String, List<Endpoint>> BY_FEATURE = read();

    private ShippedEndpoints() {}

    static List<Endpoint> all() {
        return BY_FEATURE.values().stream().flatMap(List::stream).toList();
    }

    /** By the name of the feature, such as {@code pinion-maintenance-trash}. */
    static Map<String, List<Endpoint>> byFeature() {
        return BY_FEATURE;
    }

    private static Map<String, List<Endpoint>> read() {
        List<Bundles.Row> bundles = Bundles.rows().stream()
                .filter(bundle -> Files.isDirectory(bundle.sources()))
                .toList();
        try {
            ClassLoader loader = Bundles.classLoader();
            Map<String, List<Endpoint>> features = new TreeMap<>();
            for (Bundles.Row bundle : bundles) {
                features.put(
                        "pinion-" + bundle.folder().replace('/', '-'),
                        DeclarationReader.read(bundle.classes(), loader));
            }
            return Collections.unmodifiableMap(features);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
