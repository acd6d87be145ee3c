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
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleException;
import org.pinion.toolkit.internal.Deployments.Deployment;
import org.pinion.toolkit.internal.Deployments.State;

/**
 * One name in {@code deploy/}, and the latest attempt to run its content. The next attempt waits until the last one has installed its
 * bundles, but not until they have started, so a plugin whose activation hangs can be replaced. Thread-safe.
 */
final class DeployedFile {
    private static final String ABSENT = "";
    /** Half a minute, in which a stop outlasts every timeout of the component runtime. */
    private static final int PATIENT_POLLS = 120;

    private final Path file;
    private final FileInstaller installer;
    private final LeftOutBundles leftOut;
    private String lastSeen = ABSENT;
    private volatile @Nullable Attempt attempt;
    private volatile List<Bundle> bundles = List.of();

    DeployedFile(Path file, FileInstaller installer, LeftOutBundles leftOut) {
        this.file = file;
        this.installer = installer;
        this.leftOut = leftOut;
    }

    String name() {
        return String.valueOf(file.getFileName());
    }

    List<Bundle> bundles() {
        return bundles;
    }

    Optional<String> failure() {
        return Optional.ofNullable(attempt).map(last -> last.failure);
    }

    /** Whether the file is deleted and its bundles are uninstalled. */
    boolean isRemoved() {
        Attempt last = attempt;
        return last != null
                && last.isDone
                && last.failure == null
                && last.stamp.equals(ABSENT)
                && stamp().equals(ABSENT);
    }

    /**
     * Begins an attempt if the file has changed and is no longer being written, or if what it lacked may have arrived.
     *
     * @param installed a hash of the framework's set of bundles
     */
    synchronized void advance(long installed, Executor workers) {
        String stamp = stamp();
        boolean isSettled = stamp.equals(lastSeen);
        lastSeen = stamp;
        Attempt last = attempt;
        if (last != null && last.isInstalling) {
            last.polls.incrementAndGet();
            return;
        }
        if (!isSettled) {
            return;
        }
        boolean isChanged = last != null && !last.stamp.equals(stamp);
        if (last == null || isChanged || (last.installed != installed && last.lacksSomething())) {
            Attempt next = new Attempt(stamp, installed, isChanged);
            workers.execute(next);
            attempt = next;
        }
    }

    /** The state of what the file contains now, never that of an earlier content. */
    Deployment state(BundleHealth health) {
        Attempt last = attempt;
        boolean isCurrent = last != null && last.stamp.equals(stamp());
        if (last == null || last.isInstalling || !isCurrent) {
            return health.blockedStop(bundles, last != null && last.polls.get() > PATIENT_POLLS)
                    .map(reason -> deployment(State.FAILED, reason + "; restart the peer"))
                    .orElse(deployment(
                            State.STARTING, "it is being " + (Files.exists(file) ? "installed" : "uninstalled")));
        }
        boolean isDone = last.isDone;
        // Read before the failures, because an activation that ends in between may have thrown.
        boolean isActivating = !isDone || health.isActivating(bundles);
        Optional<String> failure = health.failure(bundles);
        if (failure.isEmpty() && isDone) {
            failure = bundles.isEmpty() || last.installFailed
                    ? Optional.ofNullable(last.failure)
                    : health.stopped(bundles).map(reason -> Objects.requireNonNullElse(last.failure, reason));
        }
        if (failure.isPresent()) {
            return deployment(State.FAILED, failure.get());
        }
        return isActivating ? deployment(State.STARTING, "an activation is running") : deployment(State.ACTIVE, "");
    }

    private Deployment deployment(State state, String reason) {
        return new Deployment(
                name(), state, reason, bundles.stream().map(Bundle::getBundleId).toList());
    }

    private String stamp() {
        try {
            BasicFileAttributes now = Files.readAttributes(file, BasicFileAttributes.class);
            return now.fileKey() + " " + now.size() + " " + now.lastModifiedTime();
        } catch (NoSuchFileException deleted) {
            return ABSENT;
        } catch (IOException unreadable) {
            return unreadable.toString();
        }
    }

    private final class Attempt implements Runnable {
        final String stamp;
        final long installed;
        final boolean isChanged;
        final AtomicInteger polls = new AtomicInteger();
        volatile boolean isInstalling = true;
        volatile boolean installFailed;
        volatile boolean isUnresolved;
        volatile boolean isDone;
        volatile @Nullable String failure;

        Attempt(String stamp, long installed, boolean isChanged) {
            this.stamp = stamp;
            this.installed = installed;
            this.isChanged = isChanged;
        }

        boolean lacksSomething() {
            return isDone
                    && (installFailed
                            || isUnresolved
                            || bundles.stream().anyMatch(one -> one.getState() == Bundle.INSTALLED));
        }

        @Override
        public void run() {
            List<Bundle> brought = List.of();
            try {
                bundles = installer.bundlesOf(name());
                boolean isNew = isChanged || installer.differs(file);
                if (isNew) {
                    bundles.forEach(leftOut::forget);
                }
                brought = installer.apply(file, isChanged);
                bundles = brought;
            } catch (Exception | LinkageError e) {
                failure = ComponentReason.ofInstallation(e);
                installFailed = true;
                bundles = bundles.stream()
                        .filter(one -> one.getState() != Bundle.UNINSTALLED)
                        .toList();
            }
            isInstalling = false;
            start(brought);
            isDone = true;
        }

        private void start(List<Bundle> brought) {
            Optional<String> excluded = brought.stream()
                    .flatMap(one -> leftOut.reason(one).stream())
                    .findFirst();
            if (excluded.isPresent()) {
                failure = excluded.get();
                return;
            }
            for (Bundle bundle : brought) {
                try {
                    FileInstaller.start(bundle);
                } catch (BundleException | RuntimeException e) {
                    isUnresolved = bundle.getState() == Bundle.INSTALLED;
                    failure = isUnresolved
                            ? installer.whyUnresolved(bundle)
                            : "bundle " + bundle.getSymbolicName() + " failed to start: "
                                    + ComponentReason.ofInstallation(e);
                    return;
                }
            }
        }
    }
}
