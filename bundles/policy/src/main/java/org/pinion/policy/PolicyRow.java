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

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.config.internal.PolicyEntry;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;

/**
 * The stored form of a {@link PolicyEntry}.
 *
 * @param sealed the secrets, sealed and in base64
 */
record PolicyRow(String section, Map<String, String> values, Map<String, String> sealed) {
    static final PolicyRow UNREADABLE = new PolicyRow("", Map.of(), Map.of());
    /** The row that {@code config set cluster.private false} writes. */
    static final PolicyRow PUBLIC = new PolicyRow("cluster", Map.of("private", "false"), Map.of());

    /** {@link #PUBLIC} as it is stored. Encoding it here would load the JSON mapper at every start. */
    static final String PUBLIC_JSON = "{\"section\":\"cluster\",\"values\":{\"private\":\"false\"},\"sealed\":{}}";

    /** It uses the reserve, because a shorter retention frees space. A restore leaves {@link #PUBLIC} out, because it must not publish content. */
    static final Table<PolicyRow> TABLE = Table.of(ClusterPolicy.TABLE, RowCodec.json(PolicyRow.class))
            .withPolicy(new TablePolicy(TablePolicy.Restore.REPLACE, true))
            .withPolicyForValue(PUBLIC_JSON, new TablePolicy(TablePolicy.Restore.SKIP, true))
            .holdingSealedValues()
            .unreadableAs(key -> UNREADABLE);

    /** Needs the sealer only if the entry has secrets. */
    static PolicyRow seal(PolicyEntry entry, Part<Sealer> sealer) {
        Map<String, String> sealed = new TreeMap<>();
        entry.secrets()
                .forEach((path, secret) -> sealed.put(
                        path,
                        Base64.getEncoder()
                                .encodeToString(sealer.get()
                                        .seal(
                                                secret.getBytes(StandardCharsets.UTF_8),
                                                context(entry.section(), path)))));
        return new PolicyRow(entry.section(), entry.values(), sealed);
    }

    /** The entry with the secrets that this peer can open now. */
    PolicyEntry open(Part<Sealer> sealer) {
        Map<String, String> secrets = new TreeMap<>();
        sealed.forEach((path, text) -> open(sealer.now(), path, text)
                .ifPresent(secret -> secrets.put(path, new String(secret, StandardCharsets.UTF_8))));
        return new PolicyEntry(section, values, secrets);
    }

    private Optional<byte[]> open(@Nullable Sealer sealer, String path, String text) {
        try {
            return sealer == null
                    ? Optional.empty()
                    : sealer.open(Base64.getDecoder().decode(text), context(section, path));
        } catch (ClusterException | IllegalArgumentException reportedAsUnopened) {
            return Optional.empty();
        }
    }

    /** The keys of this row's secrets that an entry lacks. */
    List<String> secretsMissingIn(PolicyEntry entry) {
        return sealed.keySet().stream()
                .filter(path -> !entry.secrets().containsKey(path))
                .map(path -> section + "." + path)
                .toList();
    }

    private static String context(String section, String path) {
        return TABLE.name() + "/" + section + "." + path;
    }
}
