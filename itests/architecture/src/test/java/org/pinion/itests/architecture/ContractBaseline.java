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

import aQute.bnd.differ.Baseline;
import aQute.bnd.differ.DiffPluginImpl;
import aQute.bnd.osgi.Instructions;
import aQute.bnd.osgi.Jar;
import aQute.bnd.osgi.Processor;
import aQute.bnd.service.diff.Delta;
import aQute.bnd.service.diff.Diff;
import aQute.bnd.service.diff.Type;
import aQute.bnd.version.Version;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.jar.Manifest;

/** Compares exported packages with bnd's baseline, by the rules of semantic versioning. */
final class ContractBaseline {
    private static final String EXPORTS = "Export-Package";

    /** The default threshold would overlook a changed constant, which callers have compiled in. */
    private static final String PACKAGES = "!*.internal,*;threshold=CHANGED";

    private ContractBaseline() {}

    /** Returns a message for each package that is gone, or whose version is too low for its change. */
    static List<String> violations(List<Path> olderBundles, List<Path> newerBundles) throws Exception {
        return violations(olderBundles, newerBundles, type -> true);
    }

    /**
     * The same, but only a break of a documented type needs a new major version. That version keeps every bundle that imports the package
     * from resolving, which a change of a type that only Pinion uses must not do.
     */
    static List<String> violations(List<Path> olderBundles, List<Path> newerBundles, Predicate<String> isDocumented)
            throws Exception {
        List<Jar> opened = new ArrayList<>();
        try (Processor reporter = new Processor()) {
            Jar older = merge(olderBundles, opened);
            Jar newer = merge(newerBundles, opened);
            List<String> violations = new ArrayList<>();
            Baseline baseline = new Baseline(reporter, new DiffPluginImpl());
            for (Baseline.Info info : baseline.baseline(newer, older, new Instructions(PACKAGES))) {
                Version needed = neededVersion(info, isDocumented);
                if (info.packageDiff.getDelta() == Delta.REMOVED) {
                    violations.add("package " + info.packageName + " is no longer exported, which breaks its users");
                } else if (info.newerVersion.compareTo(needed) < 0) {
                    violations.add("package " + info.packageName + " changed (" + info.packageDiff.getDelta()
                            + "): raise @Version in its package-info.java from " + info.newerVersion + " to "
                            + needed + changes(info.packageDiff, "\n  "));
                }
            }
            violations.sort(null);
            return violations;
        } finally {
            opened.forEach(Jar::close);
        }
    }

    private static Version neededVersion(Baseline.Info info, Predicate<String> isDocumented) {
        boolean breaksOnlyOthers = info.packageDiff.getDelta() == Delta.MAJOR
                && info.packageDiff.getChildren().stream()
                        .filter(type -> type.getDelta() == Delta.MAJOR || type.getDelta() == Delta.REMOVED)
                        .filter(type -> type.getType() != Type.VERSION)
                        .noneMatch(type -> isDocumented.test(type.getName().replaceFirst("\\$.*", "")));
        return breaksOnlyOthers ? info.olderVersion.bumpMinor() : info.suggestedVersion;
    }

    /** One jar of all bundles, because bnd sees inherited members only if the supertype is in the same jar. */
    private static Jar merge(List<Path> bundles, List<Jar> opened) throws Exception {
        Jar all = new Jar("contracts");
        opened.add(all);
        List<String> exports = new ArrayList<>();
        for (Path file : bundles) {
            Jar bundle = new Jar(file.toFile());
            opened.add(bundle);
            all.addAll(bundle);
            exports.add(bundle.getManifest().getMainAttributes().getValue(EXPORTS));
        }
        Manifest manifest = new Manifest();
        manifest.getMainAttributes().putValue("Manifest-Version", "1.0");
        manifest.getMainAttributes().putValue("Bundle-ManifestVersion", "2");
        manifest.getMainAttributes().putValue("Bundle-SymbolicName", "contracts");
        manifest.getMainAttributes().putValue(EXPORTS, String.join(",", exports));
        all.setManifest(manifest);
        return all;
    }

    private static String changes(Diff diff, String indent) {
        StringBuilder text = new StringBuilder();
        for (Diff child : diff.getChildren()) {
            if (child.getDelta() != Delta.UNCHANGED && child.getDelta() != Delta.IGNORED) {
                text.append(indent + child.getDelta() + " " + child.getType() + " " + child.getName());
                text.append(changes(child, indent + "  "));
            }
        }
        return text.toString();
    }
}
