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

import java.util.Optional;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.PeerId;

/**
 * A source of IPNS records that are known without any network. Register it as a service: {@link NameResolver} and
 * {@link IpnsRouting#get} ask every source before their cache, so a change takes effect at once.
 */
public interface LocalNames {
    /**
     * Returns the current record, or empty if the name is not one of this source's. An expired record is ignored. Called
     * for every request to a name, on any thread, so it must neither block nor verify a signature each time.
     */
    Optional<IpnsRecord> record(PeerId name);
}
