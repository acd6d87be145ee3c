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
package org.pinion.supervision;

import org.osgi.framework.Bundle;
import org.osgi.framework.Constants;

/** Tells third-party bundles from Pinion's own, and from mere libraries. Any thread. */
final class Plugins {
    private Plugins() {}

    static boolean isBuiltIn(Bundle bundle) {
        return bundle.getLocation().startsWith("mvn:org.pinion/");
    }

    /** Whether a bundle is a third party's, and imports a package of Pinion. */
    static boolean usesPinion(Bundle bundle) {
        return !isBuiltIn(bundle)
                && String.valueOf(bundle.getHeaders("").get(Constants.IMPORT_PACKAGE))
                        .contains("org.pinion.");
    }
}
