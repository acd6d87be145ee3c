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
package org.pinion.toolkit.internal;

import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.owner.PinOwner;

/** The owners that have ended, and whose content the trash has to keep. Any thread; blocks on the disk. */
public interface EndedOwners {
    /** One such owner of some content, among the kinds that are committed before their pin. Erased ones are left out. */
    Optional<PinOwner> find(Cid cid);
}
