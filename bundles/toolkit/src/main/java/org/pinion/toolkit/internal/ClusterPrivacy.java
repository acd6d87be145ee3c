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
import org.pinion.spi.privacy.Privacy;

/** The privacy marks that the members share in the cluster records. Any thread; all methods but the first block. */
public interface ClusterPrivacy {
    /** Who may get the content of the pin set: the strictest of what this peer and the records say. */
    Privacy ofContent();

    /** Makes this peer follow the marks in its records now. If it cannot, that becomes a problem in its health. */
    void catchUp();

    /** Makes sure that the records have a live mark of a private cluster. */
    void protect();

    /**
     * Releases all marks that this peer knows, except those of its own swarm key. Only an administrator's explicit command may call it.
     *
     * @return a sentence that says how many pins that opens to whom; empty if there was no such mark
     */
    Optional<String> release();
}
