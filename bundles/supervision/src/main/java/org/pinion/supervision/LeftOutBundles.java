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

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.health.Problem;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plugins that kept the last start from finishing, and are left out of this one. A file passes their symbolic names and the reasons
 * from one start to the next, until a start finishes. Thread-safe.
 */
final class LeftOutBundles {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.supervision");

    private final BundleContext context;
    private final Path file;
    private final Properties next = new Properties();
    private final Map<String, String> reasons = new ConcurrentHashMap<>();
    private final Map<String, Problem> problems = new ConcurrentHashMap<>();
    private boolean isStarted;

    /** Reads the file, and stops those of its bundles that the framework would start by itself. */
    LeftOutBundles(BundleContext context, Path file) {
        this.context = context;
        this.file = file;
        if (!Files.exists(file)) {
            return;
        }
        try (InputStream in = Files.newInputStream(file)) {
            next.load(in);
            next.forEach((name, reason) -> reasons.put(name.toString(), reason.toString()));
            for (Bundle bundle : context.getBundles()) {
                if (reason(bundle).isPresent()) {
                    bundle.stop();
                }
            }
        } catch (IOException | BundleException | IllegalArgumentException e) {
            LOG.warn("cannot leave out the plugins that {} names: {}", file, e.toString());
        }
    }

    boolean isEmpty() {
        return reasons.isEmpty();
    }

    /** Why a bundle is left out of this start. */
    Optional<String> reason(Bundle bundle) {
        return Optional.ofNullable(reasons.get(String.valueOf(bundle.getSymbolicName())))
                .map(reason -> "bundle " + bundle.getSymbolicName()
                        + " is left out, because it kept the peer from starting: " + reason);
    }

    /** Lets a bundle of that name start again. */
    void forget(Bundle bundle) {
        reasons.remove(String.valueOf(bundle.getSymbolicName()));
    }

    /** Leaves a bundle out of the next start, unless this one finishes. */
    synchronized void suspect(String symbolicName, String reason) {
        if (!isStarted) {
            add(symbolicName, reason);
        }
    }

    /** Leaves a bundle out of the next start. */
    synchronized void add(String symbolicName, String reason) {
        next.setProperty(symbolicName, ComponentReason.shortened(reason));
        try {
            DurableFiles.replace(file, out -> next.store(out, null));
        } catch (IOException e) {
            LOG.warn("cannot leave {} out of the next start: {}", symbolicName, e.toString());
        }
    }

    /** This start has finished, so the next one tries every plugin again. */
    synchronized void started() {
        isStarted = true;
        try {
            if (!next.isEmpty()) {
                next.clear();
                Files.deleteIfExists(file);
            }
        } catch (IOException e) {
            LOG.warn("the next start leaves out the plugins in {} too: {}", file, e.toString());
        }
    }

    /** One problem for each bundle that is left out, until the operator starts or uninstalls it. */
    List<Problem> problems(Instant now) {
        if (reasons.isEmpty()) {
            return List.of();
        }
        return Stream.of(context.getBundles())
                .filter(bundle -> bundle.getState() != Bundle.ACTIVE)
                .flatMap(bundle -> reason(bundle).stream())
                .map(reason -> problems.computeIfAbsent(
                        reason,
                        text -> new Problem(
                                "plugin-left-out", text + "; replace or remove it, or try bundle:start", now)))
                .toList();
    }
}
