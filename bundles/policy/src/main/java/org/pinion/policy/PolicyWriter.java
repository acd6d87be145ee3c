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
package org.pinion.policy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.PolicyEntry;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.ClusterPrivacy;
import org.pinion.toolkit.table.TableRows;

/** Changes the policy. This peer applies a change before it is stored, so what its components refuse never reaches the others. Any thread. */
final class PolicyWriter {
    private final TableRows<PolicyRow> table;
    private final PolicySync sync;
    private final Part<PolicySettings> settings;
    private final Part<Sealer> sealer;
    private final Part<ClusterPrivacy> privacy;

    /**
     * A stored change.
     *
     * @param entries the new entries by their names; an empty one was removed
     * @param rows the rows of those that were not removed
     * @param lines the change in words, without secrets
     */
    record Written(Map<String, PolicyEntry> entries, Map<String, PolicyRow> rows, List<String> lines) {}

    PolicyWriter(Parts parts, TableRows<PolicyRow> table, PolicySync sync) {
        this.table = table;
        this.sync = sync;
        settings = parts.of(PolicySettings.class);
        sealer = parts.of(Sealer.class);
        privacy = parts.of(ClusterPrivacy.class);
    }

    /** Sets a key, or unsets it if the value is null, and blocks until the change is durable. */
    Written write(String key, @Nullable String value) {
        table.unwritable().ifPresent(reason -> {
            throw new ClusterException(ErrorCode.NOT_SUPPORTED, "the policy cannot be changed here: " + reason);
        });
        return sync.exclusively(() -> {
            Written change = plan(key, value);
            try {
                change.entries.forEach((name, entry) -> tryOut(name, entry, key));
                PolicyRow decision = change.rows.get(ClusterPolicy.PRIVATE_ROW);
                if (decision != null && !decision.equals(PolicyRow.PUBLIC)) {
                    privacy.get().protect();
                }
                store(change);
                // The release comes last, so that a failure leaves the cluster private.
                if (PolicyRow.PUBLIC.equals(decision)) {
                    privacy.get().release().ifPresent(change.lines::add);
                }
            } finally {
                sync.follow();
            }
            return change;
        });
    }

    private void tryOut(String name, PolicyEntry entry, String key) {
        try {
            sync.apply(name, entry);
        } catch (ClusterException e) {
            throw entry.values().size() < 2 || key.equals(entry.section())
                    ? e
                    : new ClusterException(
                            e.code(),
                            e.getMessage() + "; to set several keys together, give " + entry.section()
                                    + " a JSON object",
                            e);
        }
    }

    private Written plan(String key, @Nullable String value) {
        Map<String, PolicyRow> stored = sync.rows();
        Map<String, PolicyEntry> policy = new TreeMap<>();
        stored.forEach((name, row) -> {
            if (!row.equals(PolicyRow.UNREADABLE)) {
                policy.put(name, row.open(sealer));
            }
        });
        Written change = new Written(new TreeMap<>(), new TreeMap<>(), new ArrayList<>());
        settings.get().assign(policy, key, value).forEach((name, entry) -> {
            PolicyRow before = stored.get(name);
            if (!entry.isEmpty()) {
                requireSecretsKept(before, entry, key);
                change.entries.put(name, entry);
                change.rows.put(name, PolicyRow.seal(entry, sealer));
                change.lines.add(describe(policy.get(name), entry, key));
            } else if (before != null) {
                change.entries.put(name, entry);
                change.lines.add("unset " + Objects.toString(policy.get(name), name));
            }
        });
        return change;
    }

    /** Names only what differs, because the audit log would cut off the end of a whole section. */
    private static String describe(@Nullable PolicyEntry before, PolicyEntry after, String key) {
        if (before == null || before.equals(after)) {
            return after.toString();
        }
        Map<String, String> values = new TreeMap<>(after.values());
        values.entrySet().removeAll(before.values().entrySet());
        Map<String, String> secrets = new TreeMap<>(after.secrets());
        secrets.entrySet().removeAll(before.secrets().entrySet());
        PolicyEntry changed = new PolicyEntry(after.section(), values, secrets);
        return changed.isEmpty() ? "unset " + key : changed.toString();
    }

    private static void requireSecretsKept(@Nullable PolicyRow before, PolicyEntry entry, String key) {
        for (String secret : before == null ? List.<String>of() : before.secretsMissingIn(entry)) {
            if (!secret.equals(key)) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "this peer cannot decrypt " + secret
                                + ", and the change would drop it; give it again, or use another peer");
            }
        }
    }

    private void store(Written change) {
        List<String> done = new ArrayList<>();
        for (String name : change.entries.keySet()) {
            PolicyRow row = change.rows.get(name);
            try {
                if (row == null) {
                    table.delete(name);
                } else {
                    table.put(name, row);
                }
            } catch (ClusterException e) {
                throw done.isEmpty()
                        ? e
                        : new ClusterException(
                                e.code(),
                                e.getMessage() + "; only " + String.join(", ", done)
                                        + " changed, so repeat the command",
                                e);
            }
            done.add(name);
        }
    }
}
