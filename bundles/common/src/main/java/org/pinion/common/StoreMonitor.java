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
package org.pinion.common;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.FreeSpace;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.datastore.internal.StoreFaults;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.start.internal.Restartable;

/**
 * Checks an open store on a thread of its own, so that a disk that hangs delays no ping, and has a store that cannot write reopened once
 * its disk takes writes again. Any thread.
 */
public final class StoreMonitor implements ProblemSource, Restartable, AutoCloseable {
    /** After this time without a response a disk counts as failed. It allows for a spin-up, and for an fsync under load. */
    public static final Duration DISK_TIMEOUT = Duration.ofSeconds(30);

    /** A slower check reports its result to later callers. */
    private static final Duration MAX_WAIT = Duration.ofMillis(200);

    private final FreeSpace space;
    private final ProblemSource check;
    private final Executors executors;
    private final Workers worker;
    private final LastingProblem hanging;
    private final CompletableFuture<String> restart = new CompletableFuture<>();
    private CompletableFuture<List<Problem>> running = CompletableFuture.completedFuture(List.of());
    private long startedNanos;
    private volatile List<Problem> latest = List.of();

    /** {@code check} may block on the disk that {@code space} watches. */
    public StoreMonitor(FreeSpace space, ProblemSource check, Executors executors) {
        this.space = space;
        this.check = check;
        this.executors = executors;
        worker = executors.workers("datastore.monitor", 1, 1);
        hanging = new LastingProblem(StoreFaults.UNWRITABLE, Duration.ZERO, executors);
    }

    /** Starts a check unless one is running, and waits until it is 200 ms old at most. */
    @Override
    public List<Problem> problems() {
        CompletableFuture<List<Problem>> current;
        long ageNanos;
        synchronized (this) {
            if (running.isDone()) {
                startedNanos = executors.nanoTime();
                running = worker.call("the datastore is being checked", this::runCheck);
            }
            current = running;
            ageNanos = executors.nanoTime() - startedNanos;
        }

        List<Problem> hung = hanging.look(ageNanos < DISK_TIMEOUT.toNanos() ? null : describeHang(space.folder()));
        try {
            return hung.isEmpty() ? current.get(MAX_WAIT.toNanos() - ageNanos, TimeUnit.NANOSECONDS) : hung;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return latest;
        } catch (ExecutionException | TimeoutException e) {
            return latest;
        }
    }

    /** The text of the problem that the disk of a store's own folder hangs. */
    public static String describeHang(Path folder) {
        return "the disk of " + folder + " has not responded for " + DISK_TIMEOUT.toSeconds()
                + " s; check its mount and the kernel's log";
    }

    private List<Problem> runCheck() {
        List<Problem> problems = List.copyOf(check.problems());
        latest = problems;
        if (unwritable(problems) != null && diskTakesWrites()) {
            // A disk that hung has just returned, and the store may have recovered with it.
            Problem lasting = unwritable(check.problems());
            if (lasting != null) {
                restart.complete(lasting.text());
            }
        }
        return problems;
    }

    private static @Nullable Problem unwritable(List<Problem> problems) {
        for (Problem problem : problems) {
            if (problem.code().equals(StoreFaults.UNWRITABLE)) {
                return problem;
            }
        }
        return null;
    }

    /** On a full or read-only disk the store would not open again, and it can still be read. */
    private boolean diskTakesWrites() {
        Path file = space.folder().resolve("WRITE_TEST");
        try {
            FreeSpace.Room room = space.look();
            DurableFiles.replace(file, out -> out.write(0));
            Files.delete(file);
            // Below this, not even an unpin is written.
            return room.free() > room.reserve() / 4;
        } catch (IOException | ClusterException e) {
            return false;
        }
    }

    @Override
    public CompletionStage<String> restartRequested() {
        return restart;
    }

    /** Waits some seconds for a running check. */
    @Override
    public void close() {
        worker.close();
    }
}
