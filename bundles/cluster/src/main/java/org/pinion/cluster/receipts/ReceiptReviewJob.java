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
package org.pinion.cluster.receipts;

import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.pinion.toolkit.internal.NodeReceipts;
import org.pinion.toolkit.internal.NodeReceipts.State;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Decides when this peer's receipts are reviewed, and releases those that {@link ReleaseCheck} finds unneeded. It does not run without receipts.
 * Thread-safe; the job's lane owns {@link #seen}.
 *
 * @spec bundles/cluster/README.md "Receipts"
 */
final class ReceiptReviewJob implements ProblemSource {
    /** No write takes this long from its store to its commit. */
    static final Duration ABANDONED = Duration.ofHours(1);

    /** A receipt that could not be released for this long is a problem. */
    static final Duration STUCK = Duration.ofMinutes(15);

    /** The receipts that are settled within this time share a barrier, and their pins have normally arrived by then. */
    private static final Duration BATCH = Duration.ofMillis(250);

    private static final Duration MAX_RETRY = Duration.ofSeconds(30);

    /** How soon the hour of a receipt begins to count, if no other receipt causes a step. */
    private static final Duration NOTICE = Duration.ofSeconds(10);

    /** No write takes this long from its store to its pin, unless its writer is lost or has to wait. */
    private static final Duration OVERDUE = Duration.ofSeconds(10);

    private static final int MAX_STEP = 2048;

    private final Executors executors;
    private final Part<NodeReceipts> node;
    private final ReleaseCheck check;
    private final MissedPins missed;
    private final Job job;
    private final LastingProblem problem;
    private final ReceiptProofs proofs;
    private final AtomicBoolean hasNews = new AtomicBoolean();
    private final Map<Receipt, Seen> seen = new HashMap<>();
    /** Who has settled a receipt since this peer started. */
    private final Map<Receipt, PeerId> writers = new ConcurrentHashMap<>();

    private volatile List<Problem> problems = List.of();

    /** A receipt's state, from when it may be released in that state, and when it is looked at next. */
    private record Seen(State state, long eligibleNanos, long dueNanos, String obstacle) {}

    ReceiptReviewJob(LocalPeer local, Lane timers) {
        executors = local.executors();
        node = local.part(NodeReceipts.class);
        problem = new LastingProblem(ProblemCodes.RECEIPTS_STUCK, Duration.ZERO, executors);
        check = new ReleaseCheck(local);
        missed = new MissedPins(local);
        job = local.job("receipts.review", JobScope.EVERY_PEER).debounce(BATCH).build(run -> review());
        proofs = new ReceiptProofs(local, timers, job::wake);
    }

    ReceiptProofs proofs() {
        return proofs;
    }

    void start() {
        node.listen(job::wake);
        job.wake();
    }

    /** The node may have new receipts. */
    void issued() {
        if (!hasNews.getAndSet(true)) {
            job.wakeAfter(NOTICE);
        }
    }

    /** Records that writes are over. Blocks. */
    void settle(PeerId writer, Map<Receipt, State> states) {
        NodeReceipts current = node.now();
        if (current != null) {
            Set<Receipt> gone = Set.of();
            try {
                states.keySet().forEach(receipt -> writers.put(receipt, writer));
                gone = current.settle(states);
                gone.forEach(writers::remove);
            } finally {
                if (gone.size() < states.size()) {
                    job.wake();
                }
            }
        }
    }

    private Next review() {
        hasNews.set(false);
        NodeReceipts current = node.now();
        // A receipt is issued before it is settled, so one that is settled by now and not listed below is gone.
        Set<Receipt> gone = new HashSet<>(writers.keySet());
        Map<Receipt, State> receipts = current == null ? Map.of() : current.list();
        if (receipts.isEmpty() && gone.isEmpty() && seen.isEmpty() && problems.isEmpty() && !hasNews.get()) {
            return Next.IDLE;
        }
        gone.removeAll(receipts.keySet());
        gone.forEach(writers::remove);
        missed.retain(receipts.keySet());
        Map<Receipt, State> due = due(receipts);
        if (current != null && !due.isEmpty()) {
            release(current, due);
        }
        report();
        if (due.size() == MAX_STEP) {
            return Next.NOW;
        }
        long now = executors.nanoTime();
        Next next = seen.values().stream()
                .map(one -> Math.max(one.dueNanos - now, BATCH.toNanos()))
                .min(Long::compare)
                .map(nanos -> Next.after(Duration.ofNanos(nanos)))
                .orElse(Next.IDLE);
        return hasNews.get() ? next.orSooner(Next.after(NOTICE)) : next;
    }

    private void release(NodeReceipts current, Map<Receipt, State> due) {
        Map<Receipt, State> candidates = new LinkedHashMap<>(due);
        Map<Receipt, String> obstacles = trashEnded(current, candidates);
        candidates.keySet().removeAll(obstacles.keySet());
        obstacles.putAll(check.catchUp(candidates));
        candidates.keySet().removeAll(obstacles.keySet());
        proofs.setUnderReview(candidates.keySet().stream().map(Receipt::root).collect(Collectors.toSet()));
        try {
            obstacles.putAll(check.obstacles(candidates, Map.copyOf(writers)));
            candidates.keySet().removeAll(obstacles.keySet());
            current.release(candidates.keySet());
        } finally {
            proofs.setUnderReview(Set.of());
        }
        candidates.keySet().forEach(seen::remove);
        candidates.keySet().forEach(writers::remove);
        obstacles.forEach(this::postpone);
    }

    /** Removes the receipts from the due ones that may not be released yet, and returns why others have to stay. */
    private Map<Receipt, String> trashEnded(NodeReceipts current, Map<Receipt, State> due) {
        // A committed write normally has its pin, so it is doubtful only once it has had to wait.
        List<Receipt> doubtful = due.keySet().stream()
                .filter(receipt -> due.get(receipt) != State.SETTLED && !missed.hadPin(receipt))
                .filter(receipt -> due.get(receipt) == State.OPEN
                        || !Objects.requireNonNull(seen.get(receipt)).obstacle.isEmpty())
                .toList();
        Map<Receipt, String> obstacles = missed.trashEnded(doubtful);
        Map<Receipt, State> over = doubtful.stream()
                .filter(receipt -> obstacles.containsKey(receipt) && missed.hadPin(receipt))
                .collect(Collectors.toMap(receipt -> receipt, receipt -> State.SETTLED));
        if (!over.isEmpty()) {
            current.settle(over);
        }
        long now = executors.nanoTime();
        for (Receipt receipt : List.copyOf(due.keySet())) {
            Seen one = Objects.requireNonNull(seen.get(receipt));
            if (one.eligibleNanos - now > 0 && !over.containsKey(receipt)) {
                long next = missed.hadPin(receipt) ? one.eligibleNanos : now + OVERDUE.toNanos();
                seen.put(receipt, new Seen(one.state, one.eligibleNanos, next, ""));
                due.remove(receipt);
                obstacles.remove(receipt);
            }
        }
        return obstacles;
    }

    private Map<Receipt, State> due(Map<Receipt, State> receipts) {
        long now = executors.nanoTime();
        seen.keySet().retainAll(receipts.keySet());
        Map<Receipt, State> due = new LinkedHashMap<>();
        receipts.forEach((receipt, state) -> {
            Seen one = seen.get(receipt);
            if (one == null || one.state != state) {
                long eligible = state == State.OPEN ? now + ABANDONED.toNanos() : now;
                one = new Seen(state, eligible, state == State.OPEN ? now + OVERDUE.toNanos() : now, "");
                seen.put(receipt, one);
            }
            if (now - one.dueNanos >= 0 && due.size() < MAX_STEP) {
                due.put(receipt, state);
            }
        });
        return due;
    }

    /** The pause is a quarter of the time that the receipt has waited, so a short obstacle costs a short delay. */
    private void postpone(Receipt receipt, String obstacle) {
        long now = executors.nanoTime();
        seen.computeIfPresent(
                receipt,
                (same, one) -> new Seen(
                        one.state,
                        one.eligibleNanos,
                        now + Math.min(Math.max(BATCH.toNanos(), (now - one.eligibleNanos) / 4), MAX_RETRY.toNanos()),
                        obstacle));
    }

    private void report() {
        long now = executors.nanoTime();
        List<Map.Entry<Receipt, Seen>> stuck = seen.entrySet().stream()
                // The fetch of a large pin may take days, and its root takes no space to speak of.
                .filter(one -> one.getKey().id() != NodeReceipts.ROOT_ONLY)
                .filter(one ->
                        !one.getValue().obstacle.isEmpty() && now - one.getValue().eligibleNanos >= STUCK.toNanos())
                .toList();

        problems = problem.look(stuck.stream()
                .min(Comparator.comparingLong(one -> one.getValue().eligibleNanos - now))
                .map(oldest -> "this peer has kept the content of " + stuck.size()
                        + " finished writes under receipts for over "
                        + STUCK.toMinutes() + " minutes, and cannot free it if it is deleted; the oldest is "
                        + oldest.getKey().root() + ": " + oldest.getValue().obstacle)
                .orElse(null));
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }
}
