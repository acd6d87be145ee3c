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

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.runtime.ServiceComponentRuntime;
import org.pinion.common.Waits;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.toolkit.internal.Deployments;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Watches {@code deploy/}, and gives each changed file a thread of its own. Felix FileInstall and Karaf's deployers use one thread for
 * all files and only log their failures, so one plugin could hold up the others, and no caller could learn an outcome. Thread-safe.
 */
@Component(
        service = {Deployments.class, DeployFolder.class, ProblemSource.class},
        immediate = true)
public final class DeployFolder implements Deployments, ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.supervision");
    private static final Duration POLL_INTERVAL = Duration.ofMillis(250);
    /** Config Admin and the component runtime may begin an activation on their own threads just after a bundle has started. */
    private static final int CONFIRMATIONS = 3;

    private static final int POLLS_PER_HANG_CHECK = 4;
    private static final int MAX_THREADS = 64;

    private final BundleContext context;
    private final Supervisor supervisor;
    private final ServiceComponentRuntime runtime;
    private final HangDetector hangs;
    private final FeatureProvisioner features;
    private final Executors executors;
    private final DroppedFiles dropped;
    private final Lane lane;
    private final Workers workers;
    private final Map<String, DeployedFile> files = new ConcurrentSkipListMap<>();
    private final CompletableFuture<Void> closed = new CompletableFuture<>();
    private volatile Map<Deployment, Problem> problems = Map.of();
    private volatile Map<String, Problem> duplicates = Map.of();
    private @Nullable FileInstaller installer;
    private int polls;

    /** Begins to watch. Nothing is installed before Karaf has booted. */
    @Activate
    public DeployFolder(
            BundleContext context,
            @Reference Supervisor supervisor,
            @Reference ServiceComponentRuntime runtime,
            @Reference HangDetector hangs,
            @Reference FeatureProvisioner features,
            @Reference Executors executors) {
        this.context = context;
        this.supervisor = supervisor;
        this.runtime = runtime;
        this.hangs = hangs;
        this.features = features;
        this.executors = executors;
        dropped = new DroppedFiles(context);
        lane = executors.lane("supervision.deploy", 1);
        workers = executors.workers("supervision.deploying", MAX_THREADS, DroppedFiles.MAX_FILES);
        // A copy without its file was deleted while the peer was stopped.
        track(dropped.copies());
        track(dropped.folder());
        lane.schedule(POLL_INTERVAL, this::poll);
    }

    private synchronized void track(Path folder) {
        for (String name : DroppedFiles.names(folder)) {
            if (installer == null) {
                installer = new FileInstaller(context, features, () -> hangs.check(bundles()), workers);
            }
            if (!files.containsKey(name)) {
                files.put(name, new DeployedFile(dropped.folder().resolve(name), installer, supervisor.leftOut()));
            }
        }
    }

    private void poll() {
        lane.schedule(POLL_INTERVAL, this::poll);
        polls = (polls + 1) % POLLS_PER_HANG_CHECK;
        if (polls == 0) {
            hangs.check(bundles());
        }
        if (!supervisor.isBooted() || context.getBundle(0).getState() != Bundle.ACTIVE) {
            return;
        }
        long installed = 0;
        for (Bundle bundle : context.getBundles()) {
            installed = 31 * installed + bundle.getBundleId();
        }
        advance(installed);
        features.restore(installed);
        if (!files.isEmpty() || !problems.isEmpty() || !duplicates.isEmpty()) {
            report();
            reportDuplicates();
        }
    }

    private synchronized void advance(long installed) {
        track(dropped.folder());
        for (DeployedFile file : files.values()) {
            if (file.isRemoved()) {
                files.remove(file.name());
            } else {
                file.advance(installed, workers);
            }
        }
    }

    private void report() {
        Map<Deployment, Problem> found = new LinkedHashMap<>();
        for (Deployment one : states()) {
            if (one.state() == State.FAILED) {
                Problem problem = problems.get(one);
                if (problem == null) {
                    LOG.warn("{} is not started: {}", dropped.folder().resolve(one.file()), one.reason());
                    String text = "deploy/" + one.file() + " is not active: " + one.reason();
                    problem = new Problem(
                            "deployment-failed", text, executors.clock().instant());
                }
                found.put(one, problem);
            }
        }
        problems = found;
    }

    private void reportDuplicates() {
        Map<String, List<Bundle>> bundles = new HashMap<>();
        files.forEach((name, file) -> bundles.put(name, file.bundles()));
        Map<String, Problem> found = new LinkedHashMap<>();
        for (String text : DuplicatePlugins.describe(bundles)) {
            found.put(
                    text,
                    duplicates.getOrDefault(
                            text,
                            new Problem(
                                    "deployment-duplicate",
                                    text,
                                    executors.clock().instant())));
        }
        duplicates = found;
    }

    /** A stray file, such as a README, is only logged and listed. */
    @Override
    public List<Problem> problems() {
        List<Problem> all =
                new ArrayList<>(supervisor.leftOut().problems(executors.clock().instant()));
        all.addAll(duplicates.values());
        for (Map.Entry<Deployment, Problem> entry : problems.entrySet()) {
            if (DroppedFiles.isDeployable(entry.getKey().file())) {
                all.add(entry.getValue());
            }
        }
        return all;
    }

    private List<Bundle> bundles() {
        List<Bundle> all = new ArrayList<>();
        for (DeployedFile file : files.values()) {
            all.addAll(file.bundles());
        }
        return all;
    }

    /** Why a bundle of a deployed file was not started; empty for any other bundle. */
    Optional<String> startFailure(Bundle bundle) {
        return files.values().stream()
                .filter(file -> file.bundles().contains(bundle))
                .flatMap(file -> file.failure().stream())
                .findFirst();
    }

    /** One sentence for each deployment that the peer's start waits for. */
    List<String> unstarted() {
        List<String> waits = new ArrayList<>();
        for (Deployment one : states()) {
            if (one.state() == State.STARTING) {
                waits.add("deploy/" + one.file() + " has not started");
            }
        }
        if (features.isRestoring()) {
            waits.add("third-party features are being installed");
        }
        return waits;
    }

    @Override
    public List<Deployment> list() {
        track(dropped.folder());
        hangs.check(bundles());
        return states();
    }

    private List<Deployment> states() {
        List<Deployment> states = new ArrayList<>();
        for (DeployedFile file : files.values()) {
            if (!file.isRemoved()) {
                states.add(file.state(new BundleHealth(context, runtime, hangs)));
            }
        }
        return List.copyOf(states);
    }

    @Override
    public Deployment deploy(String file, Path source, Duration timeout) {
        long deadline = executors.nanoTime() + timeout.toNanos();
        dropped.put(file, source);
        int active = 0;
        while (true) {
            Deployment now =
                    find(file).orElse(new Deployment(file, State.FAILED, "it was deleted meanwhile", List.of()));
            active = now.state() == State.ACTIVE ? active + 1 : 0;
            if (now.state() == State.FAILED || active == CONFIRMATIONS || !pause(deadline)) {
                return now;
            }
        }
    }

    @Override
    public void undeploy(String file, Duration timeout) {
        long deadline = executors.nanoTime() + timeout.toNanos();
        dropped.delete(file);
        boolean waits = true;
        while (waits) {
            waits = find(file).isPresent() && pause(deadline);
        }
    }

    private Optional<Deployment> find(String file) {
        return list().stream().filter(one -> one.file().equals(file)).findFirst();
    }

    /** Waits for one poll, and returns whether the caller may go on waiting. */
    private boolean pause(long deadline) {
        long left = deadline - executors.nanoTime();
        if (left > 0) {
            Waits.pause(Duration.ofNanos(Math.min(left, POLL_INTERVAL.toNanos())), closed);
        }
        return left > 0 && !closed.isDone() && !Thread.currentThread().isInterrupted();
    }

    @Deactivate
    void close() {
        closed.complete(null);
        lane.close();
        workers.close(Duration.ofSeconds(1));
    }
}
