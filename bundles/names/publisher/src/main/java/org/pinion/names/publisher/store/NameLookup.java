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
package org.pinion.names.publisher.store;

import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.names.SiteOptions;
import org.pinion.spi.names.VersionOwners;

/** Answers other bundles from memory: what a name points to, and whose versions the names keep. Thread-safe; never blocks. */
public final class NameLookup implements ClusterNames, LocalNames, VersionOwners {

    private final NameStore store;
    private volatile Tables tables = new Tables(Map.of(), Map.of(), Map.of(), Map.of(), Map.of());

    private record Tables(
            Map<String, Target> targets,
            Map<String, SiteOptions> optionsByName,
            Map<PeerId, SiteOptions> optionsByKey,
            Map<PeerId, IpnsRecord> records,

            Map<String, List<Cid>> owned) {}

    /** Knows no names until the first {@link #update}. */
    public NameLookup(NameStore store) {
        this.store = store;
    }

    /** Reads the store again. */
    public void update() {
        List<VersionHistory> histories = store.all();
        Tables next = new Tables(new HashMap<>(), new HashMap<>(), new HashMap<>(), new HashMap<>(), owned(histories));

        for (VersionHistory history : histories) {
            next.records.putAll(history.records());
            if (!history.isFollow() && history.live().isPresent()) {
                SiteOptions options = history.options().site();
                next.optionsByName.put(history.name(), options);
                history.keys().forEach(key -> next.optionsByKey.put(key.ipnsName(), options));
            }
            if (!history.keys().isEmpty()) {
                String ipnsName = history.keys().get(0).text();
                history.live()
                        .ifPresent(live -> next.targets.put(
                                history.name(),
                                new Target(ipnsName, live.path(), live.policy().ttl())));
            }
        }
        tables = next;
    }

    private static Map<String, List<Cid>> owned(Collection<VersionHistory> histories) {
        return Map.copyOf(histories.stream()
                .flatMap(history -> history.keptVersions().stream())
                .filter(version -> !version.owner().isEmpty())
                .collect(Collectors.groupingBy(
                        NameVersion::owner, Collectors.mapping(NameVersion::cid, Collectors.toUnmodifiableList()))));
    }

    @Override
    public Map<String, List<Cid>> keptByUser() {
        return tables.owned;
    }

    @Override
    public Optional<Target> find(String name) {
        return Optional.ofNullable(tables.targets.get(name));
    }

    @Override
    public SiteOptions siteOptions(String name) {
        return tables.optionsByName.getOrDefault(name, SiteOptions.OFF);
    }

    @Override
    public Optional<SiteOptions> siteOptions(PeerId key) {
        return Optional.ofNullable(tables.optionsByKey.get(key));
    }

    @Override
    public Optional<IpnsRecord> record(PeerId name) {
        return Optional.ofNullable(tables.records.get(name));
    }
}
