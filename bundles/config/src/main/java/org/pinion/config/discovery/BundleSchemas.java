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
package org.pinion.config.discovery;

import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleEvent;
import org.osgi.framework.SynchronousBundleListener;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.SchemaBuilder;
import org.pinion.config.schema.SchemaSource;
import org.pinion.config.schema.Section;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the schemas of the installed bundles. The listener is synchronous, so that a section has its defaults before its
 * bundle starts. Any thread.
 *
 * <p>A section keeps its schema while its bundle is absent or has an invalid one, so that its secrets do not turn into
 * component properties. The jars of the distribution and of {@code deploy/} stand in for bundles that are not installed, which
 * also makes the running peer refuse what the next start would refuse.
 */
public final class BundleSchemas implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.config");

    private final BundleContext context;
    private final Path folder;
    private final SynchronousBundleListener listener = this::bundleChanged;
    private Predicate<String> inUse = label -> false;
    private Consumer<Schema> receiver = schema -> {};
    private Set<Long> declaring = Set.of();
    private Schema schema;

    /** Reads the bundles that are installed now. */
    public BundleSchemas(BundleContext context, Path folder) {
        this.context = context;
        this.folder = folder;
        schema = read(List.of());
        schema.problems().forEach(BundleSchemas::warn);
    }

    /** Returns the latest schema. */
    public synchronized Schema schema() {
        return schema;
    }

    /**
     * Passes a new schema to {@code receiver} whenever a bundle that has one is installed, updated or uninstalled.
     *
     * @param inUse tells whether the running configuration has the section with a label
     */
    public synchronized void follow(Predicate<String> inUse, Consumer<Schema> receiver) {
        this.inUse = inUse;
        this.receiver = receiver;
        context.addBundleListener(listener);
        // Bundles may have been installed since the constructor ran.
        if (Arrays.stream(context.getBundles())
                .anyMatch(bundle -> !declaring.contains(bundle.getBundleId()) && resource(bundle) != null)) {
            refresh();
        }
    }

    private void bundleChanged(BundleEvent event) {
        int type = event.getType();
        if (type == BundleEvent.INSTALLED || type == BundleEvent.UPDATED || type == BundleEvent.UNINSTALLED) {
            changed(event.getBundle());
        }
    }

    private synchronized void changed(Bundle bundle) {
        boolean wasDeclared = declaring.contains(bundle.getBundleId())
                || schema.sections().stream()
                        .anyMatch(section -> section.bundle().equals(bundle.getSymbolicName()));
        if (wasDeclared || resource(bundle) != null) {
            refresh();
        }
    }

    private void refresh() {
        Schema before = schema;
        schema = read(before.sections().stream()
                .filter(section -> inUse.test(section.label()))
                .toList());
        schema.problems().stream()
                .filter(problem -> !before.problems().contains(problem))
                .forEach(BundleSchemas::warn);
        receiver.accept(schema);
    }

    private Schema read(List<Section> used) {
        SchemaBuilder builder = new SchemaBuilder();
        Set<Long> ids = new HashSet<>();
        Set<String> withSchema = new HashSet<>();
        Set<String> withoutSchema = new HashSet<>();
        Bundle[] bundles = context.getBundles();
        Arrays.sort(bundles, Comparator.comparingLong(Bundle::getBundleId));
        for (Bundle bundle : bundles) {
            String name = String.valueOf(bundle.getSymbolicName());
            URL resource = resource(bundle);
            if (resource != null) {
                ids.add(bundle.getBundleId());
                withSchema.add(name);
                String origin = "bundle " + name + " (" + bundle.getLocation() + ")";
                try {
                    builder.add(SchemaSource.read(name, origin, resource::openStream));
                } catch (IOException | IllegalStateException e) {
                    builder.unreadable(origin, e);
                }
            } else if (bundle.getState() != Bundle.UNINSTALLED) {
                withoutSchema.add(name);
            }
        }
        declaring = ids;
        withoutSchema.removeAll(withSchema);
        builder.retain(used.stream()
                .filter(section -> !withoutSchema.contains(section.bundle()))
                .toList());
        Set<String> skipped = new HashSet<>(withSchema);
        skipped.addAll(withoutSchema);
        JarSchemas jars = new JarSchemas(builder::addFallback, (origin, cause) -> {});
        jars.distribution(skipped);
        jars.deployed(folder);
        return builder.build();
    }

    private static @Nullable URL resource(Bundle bundle) {
        try {
            return bundle.getEntry(SchemaSource.RESOURCE);
        } catch (IllegalStateException uninstalled) {
            return null;
        }
    }

    private static void warn(String problem) {
        LOG.warn("{}", problem);
    }

    @Override
    public void close() {
        context.removeBundleListener(listener);
    }
}
