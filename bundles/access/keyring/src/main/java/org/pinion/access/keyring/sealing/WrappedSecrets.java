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
package org.pinion.access.keyring.sealing;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.common.RecoverySecrets;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;

/**
 * The rows from which one secret recovers all sealing secrets. The key {@code ID since MILLIS} lists a secret, and {@code ID under OTHER}
 * has it encrypted with another one. The recovery secret is the oldest secret of the latest generation. It wraps each of the
 * others. It is wrapped by those of its own generation, so that it stays valid when an older one turns up, as after a partition or a
 * restore. Rows are only added, so concurrent writers cannot undo each other's work. Immutable.
 */
final class WrappedSecrets {
    private static final int MAX_ROWS = 8192;

    private static final Pattern LISTED = Pattern.compile("([0-9a-f]{16}) since ([0-9]{1,18})");

    private final Map<String, byte[]> rows = new HashMap<>();
    private final Map<String, Long> sinceMillis = new TreeMap<>();

    WrappedSecrets(Cursor<Map.Entry<String, byte[]>> table) {
        table.forEach(row -> {
            if (rows.size() == MAX_ROWS) {
                throw new ClusterException(
                        ErrorCode.STORAGE,
                        "the table " + RecoverySecrets.TABLE + " has more than " + MAX_ROWS + " rows, the limit");
            }
            rows.put(row.getKey(), row.getValue());
            Matcher listed = LISTED.matcher(row.getKey());
            if (listed.matches()) {
                sinceMillis.merge(listed.group(1), Long.parseLong(listed.group(2)), Math::min);
            }
        });
    }

    boolean isEmpty() {
        return sinceMillis.isEmpty();
    }

    /** The IDs of the listed secrets, except for the given ones. */
    List<String> listedExcept(Collection<SealingSecret> secrets) {
        Set<String> ids = SealingSecret.ids(secrets);
        return sinceMillis.keySet().stream().filter(id -> !ids.contains(id)).toList();
    }

    /** The listed secrets that are among the given ones, or that those open directly or indirectly. */
    List<SealingSecret> open(Collection<SealingSecret> given) {
        List<SealingSecret> known = new ArrayList<>(given);
        for (int i = 0; i < known.size(); i++) {
            for (String id : listedExcept(known)) {
                unwrap(id, known.get(i)).ifPresent(known::add);
            }
        }
        return known.stream()
                .filter(secret -> sinceMillis.containsKey(secret.id()))
                .toList();
    }

    /** The recovery secret among at least one. */
    SealingSecret recoverySecret(List<SealingSecret> secrets) {
        return Collections.min(
                secrets,
                Comparator.comparingInt(SealingSecret::generation)
                        .reversed()
                        .thenComparingLong(secret -> sinceMillis.getOrDefault(secret.id(), Long.MAX_VALUE))
                        .thenComparing(SealingSecret::id));
    }

    /** The rows that are absent or damaged for a peer's secrets. The configured one opens the others, and is itself never wrapped. */
    Map<String, byte[]> missingRows(List<SealingSecret> stored, Optional<SealingSecret> configured, long nowMillis) {
        Map<String, byte[]> missing = new LinkedHashMap<>();
        if (stored.isEmpty()) {
            return missing;
        }
        SealingSecret recovery = recoverySecret(stored);
        configured.ifPresent(secret -> wrap(recovery, secret, missing));
        for (SealingSecret secret : stored) {
            wrap(secret, recovery, missing);
            if (secret.generation() == recovery.generation()) {
                wrap(recovery, secret, missing);
            }
            if (!sinceMillis.containsKey(secret.id())) {
                missing.put(secret.id() + " since " + nowMillis, new byte[0]);
            }
        }
        return missing;
    }

    private void wrap(SealingSecret secret, SealingSecret wrapper, Map<String, byte[]> missing) {
        if (!secret.id().equals(wrapper.id()) && unwrap(secret.id(), wrapper).isEmpty()) {
            missing.put(key(secret.id(), wrapper), wrapper.encrypt(secret.bytes(), context(secret.id())));
        }
    }

    private Optional<SealingSecret> unwrap(String id, SealingSecret wrapper) {
        return Optional.ofNullable(rows.get(key(id, wrapper)))
                .flatMap(wrapped -> wrapper.decrypt(wrapped, context(id)))
                .flatMap(SealingSecret::of)
                .filter(secret -> secret.id().equals(id));
    }

    private static String key(String id, SealingSecret wrapper) {
        return id + " under " + wrapper.id();
    }

    private static byte[] context(String id) {
        return (RecoverySecrets.TABLE + "/" + id).getBytes(StandardCharsets.UTF_8);
    }
}
