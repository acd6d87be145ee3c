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
package org.pinion.access.links;

import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.toolkit.table.TableRows;

/**
 * Counts the content that only a user's links keep for them. It is computed from the records of the sources, so a replaced version or object
 * counts from the same commit in which it stops counting as such. Any thread; blocks.
 */
record LinkUsage(TableRows<LinkSource> sources, LinkOrigins origins, LinkClaims claims, LinkClock clock)
        implements UsageSource {

    @Override
    public Map<String, Long> bytesByUser() {
        Map<String, Long> all = new HashMap<>();
        sources.scan("").forEach(source -> all.computeIfAbsent(source.user(), this::bytesOf));
        all.values().removeIf(bytes -> bytes == 0);
        return all;
    }

    @Override
    public long bytesOf(String user) {
        if (user.isEmpty()) {
            return 0;
        }
        Instant now = clock.estimate();
        Map<Cid, Long> kept = new HashMap<>();
        sources.scan(LinkSource.key(user, ""))
                .filter(source -> source.expires().isAfter(now) && !kept.containsKey(source.kept()) && counts(source))
                .forEach(source ->
                        kept.put(source.kept(), claims.sizeOf(source.kept()).orElse(source.bytes())));
        return kept.values().stream().mapToLong(Long::longValue).sum();
    }

    private boolean counts(LinkSource source) {
        try {
            return origins.state(source) == LinkOrigins.State.RELEASED
                    && !origins.isKeptBy(source.kept(), source.user());
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.UNAVAILABLE) {
                throw e;
            }
            // While the bundle of the source is stopped, counting too much is better than refusing every upload.
            return true;
        }
    }
}
