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

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.internal.SecretReplacement;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives a new signing secret to the webhooks whose secret is void. Their IDs stay, and so do their queues. */
final class WebhookSecretReplacement implements SecretReplacement {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.webhooks");

    private final WebhookServices services;
    private final Consumer<WebhookTarget> store;
    /** The rows that had a void secret at the last {@link #renewLeftovers}. */
    private List<WebhookRow> leftovers = List.of();

    WebhookSecretReplacement(WebhookServices services, Consumer<WebhookTarget> store) {
        this.services = services;
        this.store = store;
    }

    @Override
    public SecretReplacement.Secret secret() {
        return SecretReplacement.Secret.WEBHOOK_SECRETS;
    }

    @Override
    public Optional<String> replace(PeerId removed, SecretReplacement.Cause cause) {
        List<WebhookRow> rows = voidAmong(services.rows());
        List<WebhookRow> locked = rows.stream().filter(row -> !renew(row)).toList();
        if (!locked.isEmpty()) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, locked.get(0).explainLocked());
        }
        return rows.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "Give each receiver ("
                                + rows.stream().map(WebhookRow::name).collect(Collectors.joining(", "))
                                + ") the output of \"webhooks secret NAME\". The events that it refuses meanwhile are sent again for 3 days.");
    }

    /**
     * Renews the secrets that a restore has brought back, or that a removal at a peer without this bundle has left. A row has to be void at two
     * calls, so that a running removal is not raced. For one thread.
     */
    void renewLeftovers(List<WebhookRow> rows) {
        List<WebhookRow> found = voidAmong(rows);
        for (WebhookRow row : found) {
            if (leftovers.contains(row) && renew(row)) {
                LOG.warn(
                        "the {} has a new secret, because a removed peer knew the former one; give its receiver the output of \"webhooks secret {}\"",
                        row,
                        row.name());
            }
        }
        leftovers = found;
    }

    private List<WebhookRow> voidAmong(List<WebhookRow> rows) {
        return rows.stream()
                .filter(row -> services.epochs().isVoid(row.epoch()))
                .toList();
    }

    /** Returns false if this peer cannot decrypt the row. */
    private boolean renew(WebhookRow row) {
        Optional<WebhookTarget> renewed = services.open(row)
                .map(target -> target.renewed(services.epochs().current()));
        renewed.ifPresent(store);
        return renewed.isPresent();
    }
}
