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
package org.pinion.exec;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.pinion.exec.MemoryAccount.Request;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.observations.Figure;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A budget in which each use has a guaranteed share, and all compete for the rest by their order. Thread-safe. */
public final class FairMemoryBudget implements MemoryBudget {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.exec");
    private static final long WARNING_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    private final long totalBytes;
    private final ScheduledExecutorService timers;
    private final List<MemoryAccount> accounts = new ArrayList<>();
    private final AtomicLong nextWarningNanos = new AtomicLong(System.nanoTime());
    private long commonBytes;

    /** A budget of that size, whose waits are ended by {@code timers}. */
    public FairMemoryBudget(long totalBytes, ScheduledExecutorService timers) {
        this.totalBytes = totalBytes;
        this.timers = timers;
    }

    /** Opens the accounts at their first use, so that a peer without transfers does not load their classes. */
    private synchronized List<MemoryAccount> openAccounts() {
        if (accounts.isEmpty()) {
            commonBytes = totalBytes;
            for (MemoryUse use : MemoryUse.values()) {
                MemoryAccount account = new MemoryAccount(use, totalBytes);
                accounts.add(account);
                commonBytes -= account.share.guaranteedBytes();
            }
        }
        return accounts;
    }

    @Override
    public CompletableFuture<Reservation> reserve(MemoryUse use, String owner, long bytes, Duration timeout) {
        MemoryAccount account = openAccounts().get(use.ordinal());
        Request request = new Request(owner, bytes, new CompletableFuture<>());
        synchronized (this) {
            if (isFree(account, owner, bytes)) {
                return CompletableFuture.completedFuture(open(account, owner, bytes));
            }
            account.enqueue(request);
        }
        grantWaiting();
        // The limit comes last, because an owner that holds nothing may get ahead of a full queue.
        if (isOverfull(account)) {
            refuse(account, request, account.share.maxWaiting() + " others wait");
        }
        if (!request.result().isDone()) {
            Future<?> timer = timers.schedule(
                    () -> refuse(account, request, "it has waited for " + timeout.toSeconds() + " s"),
                    timeout.toNanos(),
                    TimeUnit.NANOSECONDS);
            var unused = request.result().whenComplete((granted, failure) -> {
                timer.cancel(false);
                if (failure != null) {
                    withdraw(account, request);
                }
            });
        }
        return request.result();
    }

    @Override
    public synchronized Optional<Reservation> tryReserve(MemoryUse use, String owner, long bytes) {
        MemoryAccount account = openAccounts().get(use.ordinal());
        return isFree(account, owner, bytes) ? Optional.of(open(account, owner, bytes)) : Optional.empty();
    }

    /** Whether a reservation can be granted without overtaking one that waits. */
    private boolean isFree(MemoryAccount account, String owner, long bytes) {
        for (int i = 0; i <= account.use.ordinal(); i++) {
            if (accounts.get(i).waiting > 0) {
                return false;
            }
        }
        return account.allows(owner, bytes) && account.fits(owner, bytes, freeCommonBytes());
    }

    private long freeCommonBytes() {
        long free = commonBytes;
        for (MemoryAccount account : accounts) {
            free -= account.commonBytes();
        }
        return Math.max(0, free);
    }

    private synchronized boolean isOverfull(MemoryAccount account) {
        return account.waiting > account.share.maxWaiting();
    }

    private Reservation open(MemoryAccount account, String owner, long bytes) {
        account.count(owner, bytes, 1);
        return new Held(account, owner, bytes);
    }

    private void grantWaiting() {
        List<Runnable> grants = new ArrayList<>(0);
        synchronized (this) {
            // Once a request lacks memory, the later uses get no common memory, so that it is not starved.
            boolean isCommonOpen = true;
            for (MemoryAccount account : accounts) {
                for (Request next = account.next(); next != null; next = account.next()) {
                    if (!account.fits(next.owner(), next.bytes(), isCommonOpen ? freeCommonBytes() : 0)) {
                        isCommonOpen &= next.bytes() > account.share.maxBytes() - account.bytes;
                        break;
                    }
                    grants.add(grant(account, next));
                }
            }
        }
        grants.forEach(Runnable::run);
    }

    private Runnable grant(MemoryAccount account, Request request) {
        account.remove(request);
        Reservation granted = open(account, request.owner(), request.bytes());
        return () -> {
            if (!request.result().complete(granted)) {
                granted.close();
            }
        };
    }

    private void withdraw(MemoryAccount account, Request request) {
        synchronized (this) {
            account.remove(request);
        }
        grantWaiting();
    }

    private void refuse(MemoryAccount account, Request request, String reason) {
        synchronized (this) {
            if (!account.remove(request)) {
                return;
            }
            account.refused++;
        }
        String message = "the peer is busy: its " + (totalBytes >> 20) + " MiB for transfers have no room for this "
                + label(account.use).replace('_', ' ') + ", and " + reason
                + "; try again later, or give the peer more memory";
        long due = nextWarningNanos.get();
        long now = System.nanoTime();
        if (now - due >= 0 && nextWarningNanos.compareAndSet(due, now + WARNING_INTERVAL_NANOS)) {
            LOG.warn("{}", message);
        }
        request.result().completeExceptionally(new ClusterException(ErrorCode.UNAVAILABLE, message));
    }

    private static String label(MemoryUse use) {
        return use.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public long totalBytes() {
        return totalBytes;
    }

    @Override
    public synchronized int reservations(MemoryUse use) {
        return openAccounts().get(use.ordinal()).reservations;
    }

    /** The size of the budget, and for each use what it holds, what waits and what was refused. */
    public synchronized List<Figure> figures() {
        List<Figure> figures = new ArrayList<>();
        figures.add(Figure.gauge("pinion_memory_budget_bytes", "The memory for the buffers of transfers", totalBytes));
        for (MemoryAccount account : openAccounts()) {
            Stream.of(
                            Figure.gauge("pinion_memory_reserved_bytes", "Memory that transfers hold", account.bytes),
                            Figure.gauge("pinion_memory_waiting", "Transfers that wait for memory", account.waiting),
                            Figure.counter(
                                    "pinion_memory_refused",
                                    "Transfers that were refused for lack of memory",
                                    account.refused))
                    .forEach(figure -> figures.add(figure.with("use", label(account.use))));
        }
        return figures;
    }

    private final class Held implements Reservation {
        private final MemoryAccount account;
        private final String owner;
        private long bytes;
        private boolean isClosed;

        Held(MemoryAccount account, String owner, long bytes) {
            this.account = account;
            this.owner = owner;
            this.bytes = bytes;
        }

        @Override
        public void resize(long newBytes) {
            change(newBytes, false);
        }

        @Override
        public void close() {
            change(0, true);
        }

        private void change(long newBytes, boolean closes) {
            synchronized (FairMemoryBudget.this) {
                if (isClosed) {
                    return;
                }
                isClosed = closes;
                account.count(owner, newBytes - bytes, closes ? -1 : 0);
                bytes = newBytes;
                if (!isAnyWaiting()) {
                    return;
                }
            }
            grantWaiting();
        }

        @Override
        public boolean isContended() {
            synchronized (FairMemoryBudget.this) {
                return !isClosed && (account.waiting > 0 || (account.commonBytes() > 0 && isAnyWaiting()));
            }
        }

        private boolean isAnyWaiting() {
            for (MemoryAccount other : accounts) {
                if (other.waiting > 0) {
                    return true;
                }
            }
            return false;
        }
    }
}
