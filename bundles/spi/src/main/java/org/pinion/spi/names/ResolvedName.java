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
package org.pinion.spi.names;

import java.time.Duration;
import java.util.List;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;

/**
 * The result of a {@link NameResolver}.
 *
 * @param path the last name's value, followed by the segments that came after each name
 * @param ttl how much longer the result may be cached: the least remaining TTL of the chain; zero if it must not be
 *     cached, is unknown, or no name was followed
 * @param chain the {@code /ipns/} paths that were followed, starting with the given one
 * @param records the IPNS records that were used, in the order of the chain; a DNSLink has none
 */
public record ResolvedName(IpfsPath path, Duration ttl, List<IpfsPath> chain, List<IpnsRecord> records) {
    /** Checks the TTL and copies the lists. */
    public ResolvedName {
        if (ttl.isNegative()) {
            throw new IllegalArgumentException("ttl must not be negative: " + ttl);
        }
        chain = List.copyOf(chain);
        records = List.copyOf(records);
    }
}
