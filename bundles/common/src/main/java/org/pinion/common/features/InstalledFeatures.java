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
package org.pinion.common.features;

import java.util.Arrays;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;

/** Tells a feature that is not installed from one whose bundle is stopped or still starting. Any thread. */
public final class InstalledFeatures {
    private InstalledFeatures() {}

    /** Whether the framework that runs {@code caller} lacks the feature's bundle; false outside of a framework. */
    public static boolean lacks(Class<?> caller, String feature) {
        BundleContext context = contextOf(caller);
        return context != null
                && Arrays.stream(context.getBundles())
                        .map(bundle -> FeatureCatalog.ofBundle(String.valueOf(bundle.getSymbolicName())))
                        .noneMatch(Optional.of(feature)::equals);
    }

    /** Whether the feature's bundle is installed and provides no service; false outside of a framework. */
    public static boolean isIdle(Class<?> caller, String feature) {
        BundleContext context = contextOf(caller);
        return context != null
                && Arrays.stream(context.getBundles())
                        .filter(bundle -> FeatureCatalog.ofBundle(String.valueOf(bundle.getSymbolicName()))
                                .equals(Optional.of(feature)))
                        .anyMatch(bundle -> bundle.getRegisteredServices() == null);
    }

    private static @Nullable BundleContext contextOf(Class<?> caller) {
        Bundle own = FrameworkUtil.getBundle(caller);
        return own == null ? null : own.getBundleContext();
    }
}
