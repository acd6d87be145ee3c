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
package org.pinion.cli.launcher;

import java.lang.reflect.Method;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.osgi.framework.Bundle;
import org.osgi.framework.wiring.BundleWiring;

/**
 * What the bundles of a framework have loaded. A class archive takes only what was linked, and of what a start loads, a
 * tenth is never used and so never linked: each later start would read it from its jar again.
 */
final class LoadedClasses {
    private static final String CLASS = ".class";

    /** What a peer beside Kubo begins with; the one of a training run has its IPFS node inside. */
    private static final List<String> FOR_KUBO = List.of(
            "org.pinion.ipfsconnector.ipfshttp.", "org.pinion.common.http.wire.", "com.fasterxml.jackson.core.json.");

    private LoadedClasses() {}

    /** Links them, where this Java tells what was loaded. */
    static void link(Bundle... bundles) {
        Method find;
        try {
            find = ClassLoader.class.getDeclaredMethod("findLoadedClass", String.class);
            find.setAccessible(true);
        } catch (ReflectiveOperationException | RuntimeException closed) {
            return;
        }
        for (Bundle bundle : bundles) {
            BundleWiring wiring = bundle.adapt(BundleWiring.class);
            ClassLoader loader = wiring == null || bundle.getBundleId() == 0 ? null : wiring.getClassLoader();
            if (loader != null) {
                for (String file : files(wiring)) {
                    link(find, loader, file);
                }
            }
        }
    }

    private static Collection<String> files(BundleWiring wiring) {
        Collection<String> files = wiring.listResources(
                "/", "*" + CLASS, BundleWiring.LISTRESOURCES_LOCAL | BundleWiring.LISTRESOURCES_RECURSE);
        return files == null ? List.of() : files;
    }

    private static void link(Method find, ClassLoader loader, String file) {
        String name = file.substring(0, file.length() - CLASS.length()).replace('/', '.');
        try {
            Object loaded =
                    FOR_KUBO.stream().anyMatch(name::startsWith) ? loader.loadClass(name) : find.invoke(loader, name);
            if (loaded instanceof Class<?> type) {
                // the cheapest question that links a class and does not run its initialiser
                Objects.requireNonNull(type.getDeclaredFields());
            }
        } catch (ReflectiveOperationException | LinkageError e) {
            return; // it refers to what is not there, and stays out
        }
    }
}
