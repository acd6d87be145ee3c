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
package org.pinion.webhooks;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;
import org.pinion.webhooks.WebhookProtocol.KnownRows;

/**
 * Keeps the rows of webhooks sealed, and hands copies to the members that do not get the sealing secrets. It also seals the
 * rows that are stored in the clear. It has a lane of its own, because it waits for other peers. Any thread.
 */
final class SealingJob implements SealedValues {
    private static final Duration INTERVAL = Duration.ofSeconds(10);
    private static final Duration PATIENCE = Duration.ofSeconds(30);
    private static final int MAX_COPIES = 4 * Webhooks.MAX_TARGETS;

    private final WebhookServices services;
    private final BooleanSupplier sending;
    private final WebhookSecretReplacement replacement;
    private final Job job;
    private final LastingProblem locked;
    private volatile List<Problem> problems = List.of();

    /** The IDs of the copies that had no row at the last step. A copy arrives before its row. */
    private Set<String> unusedCopies = Set.of();

    /** The other members that send webhooks: those that answered, and those that did not. */
    private record Survey(Map<PeerId, KnownRows> rows, List<PeerId> unknown) {
        List<PeerId> answered() {
            return List.copyOf(rows.keySet());
        }

        List<PeerId> lockedOutOf(WebhookRow row) {
            return rows.entrySet().stream()
                    .filter(peer -> peer.getValue().locked().contains(row.id()))
                    .map(Map.Entry::getKey)
                    .toList();
        }
    }

    SealingJob(WebhookServices services, BooleanSupplier sending) {
        this.services = services;
        this.sending = sending;
        replacement = new WebhookSecretReplacement(services, this::add);
        locked = new LastingProblem("webhook-secret-missing", PATIENCE, services.executors());
        job = Job.define("webhooks.sealing", JobScope.EVERY_PEER, services.parts(), services.executors())
                .needs(
                        services.targets().storage(),
                        services.parts().of(Datastore.class),
                        services.parts().of(PeerNames.class),
                        services.parts().of(Keyring.class))
                .build(this::review);
    }

    /** Starts the job, which ends when there are no rows. */
    void start() {
        job.wakeAfter(INTERVAL);
    }

    WebhookSecretReplacement replacement() {
        return replacement;
    }

    List<Problem> problems() {
        return problems;
    }

    /** Writes the sealed row of a new or renewed target. Blocks. */
    void add(WebhookTarget target) {
        Survey survey = survey();
        services.targets().put(target.name(), seal(target));
        handOver(target, withoutSealingSecret(survey.answered()));
    }

    @Override
    public String table() {
        return WebhookRow.TABLE.name();
    }

    @Override
    public int reseal() {
        List<WebhookRow> sealed =
                services.rows().stream().filter(WebhookRow::isSealed).toList();
        if (sealed.isEmpty()) {
            return 0;
        }
        Survey survey = survey();
        return (int) sealed.stream().filter(row -> !rewrite(row, survey)).count();
    }

    /** A peer that misses its copy reports the row as locked, and gets it at a later step. */
    private void handOver(WebhookTarget target, List<PeerId> peers) {
        if (!peers.isEmpty()) {
            services.queries()
                    .askAll(
                            peers,
                            WebhookProtocol.COPY,
                            new WebhookProtocol.Copy(
                                    WebhookRow.copyId(target.id(), target.epoch()),
                                    target.url().toString(),
                                    target.secret()));
        }
    }

    /** Stores a copy from another peer. Blocks on the disk. */
    void keep(WebhookProtocol.Copy copy) {
        String lines = WebhookRow.urlAndSecret(WebhookTarget.parseUrl(copy.url()), copy.secret());
        if (services.targets().unwritable().isPresent()
                || services.copies().ids(MAX_COPIES).size() == MAX_COPIES) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer takes no copy of a webhook now");
        }
        services.copies().put(copy.target(), lines);
        start();
    }

    private void dropUnusedCopies(List<WebhookRow> rows) {
        Set<String> unused = new HashSet<>(services.copies().ids(MAX_COPIES));
        rows.forEach(row -> unused.remove(row.copyId()));
        unused.stream().filter(unusedCopies::contains).forEach(services.copies()::delete);
        unusedCopies = unused;
    }

    private WebhookRow seal(WebhookTarget target) {
        return WebhookRow.sealed(target, services.parts().of(Sealer.class).get());
    }

    /** Blocks on the disk. */
    KnownRows answer() {
        List<WebhookRow> rows = services.rows();
        return new KnownRows(
                rows.stream().map(WebhookRow::id).toList(),
                rows.stream()
                        .filter(row -> services.open(row).isEmpty())
                        .map(WebhookRow::id)
                        .toList());
    }

    private Next review(JobRun run) {
        List<WebhookRow> rows = services.rows();
        problems = locked.look(rows.stream()
                .filter(row -> services.open(row).isEmpty())
                .findFirst()
                .map(WebhookRow::explainLocked)
                .orElse(null));
        run.progress(rows.stream().filter(WebhookRow::isSealed).count() + " of " + rows.size() + " sealed");
        dropUnusedCopies(rows);
        if (rows.isEmpty()) {
            return unusedCopies.isEmpty() ? Next.IDLE : Next.after(INTERVAL);
        }
        List<WebhookRow> sealed = rows.stream().filter(WebhookRow::isSealed).toList();
        List<WebhookRow> plain = rows.stream()
                .filter(row -> !row.isSealed() && sending.getAsBoolean())
                .toList();
        if (services.targets().unwritable().isEmpty() && !(sealed.isEmpty() && plain.isEmpty())) {
            Survey survey = survey();
            if (!plain.isEmpty() && survey.unknown.isEmpty()) {
                List<PeerId> needingCopies = withoutSealingSecret(survey.answered());
                for (WebhookRow row : plain) {
                    services.open(row).ifPresent(target -> handOver(target, needingCopies));
                    rewrite(row, survey);
                }
            }
            handOverMissing(sealed, survey);
            replacement.renewLeftovers(sending.getAsBoolean() ? rows : List.of());
        }
        return Next.after(INTERVAL);
    }

    private void handOverMissing(List<WebhookRow> sealed, Survey survey) {
        List<PeerId> needingCopies = withoutSealingSecret(sealed.stream()
                .flatMap(row -> survey.lockedOutOf(row).stream())
                .distinct()
                .toList());
        for (WebhookRow row : sealed) {
            List<PeerId> peers = survey.lockedOutOf(row).stream()
                    .filter(needingCopies::contains)
                    .toList();
            services.open(row).ifPresent(target -> handOver(target, peers));
        }
    }

    /** A row that some peer lacks is left alone, because the write would undo a removal that has not arrived yet. */
    private boolean rewrite(WebhookRow row, Survey survey) {
        Optional<WebhookRow> rewritten = services.open(row)
                .filter(target -> survey.rows.values().stream()
                        .allMatch(known -> known.ids().contains(row.id())))
                .map(this::seal)
                .filter(next -> services.targets().get(row.name()).equals(Optional.of(row)));
        rewritten.ifPresent(next -> services.targets().put(row.name(), next));
        return rewritten.isPresent();
    }

    private Survey survey() {
        PeerNames names = services.parts().of(PeerNames.class).get();
        TrustPolicy trust = services.parts().of(TrustPolicy.class).get();
        List<PeerId> live = names.live().stream()
                .filter(member -> member.writes() && !member.peer().equals(services.self()))
                .map(PeerNames.Member::peer)
                .toList();
        Survey survey = new Survey(new TreeMap<>(), new ArrayList<>());
        names.members().stream()
                .filter(peer -> trust.isTrusted(peer) && !names.isAlive(peer))
                .forEach(survey.unknown::add);
        for (PeerOutcome<KnownRows> outcome : services.queries().askAll(live, WebhookProtocol.ROWS, Query.EMPTY)) {
            PeerId peer = outcome.peer();
            outcome.response().ifPresent(known -> survey.rows.put(peer, known));
            if (outcome.isUnknown()) {
                survey.unknown.add(peer);
            }
        }
        return survey;
    }

    private List<PeerId> withoutSealingSecret(List<PeerId> peers) {
        if (peers.isEmpty()) {
            return peers;
        }
        Keyring keyring = services.parts().of(Keyring.class).get();
        keyring.exchange();
        return keyring.others().stream()
                .filter(other -> !other.receives() && peers.contains(other.peer()))
                .map(Keyring.Holder::peer)
                .toList();
    }
}
