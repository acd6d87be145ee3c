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
package org.pinion.spi.config.internal;

import java.util.List;
import org.osgi.annotation.versioning.ProviderType;

/** Returns a running peer to its service.json. Any thread; blocks like {@link LiveConfig}. */
@ProviderType
public interface ConfigReset {
    /**
     * Like {@link LiveConfig#reload}, but discards the changes that were not saved.
     *
     * @return what was changed, one line each; empty if nothing differs
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} with all faults of the file; nothing is changed then
     */
    List<String> reset();
}
