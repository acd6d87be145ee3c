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
package org.pinion.spi.capacity;

import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;

/**
 * {@link ReclaimableContent} that lists its pins, so that the node can find out beforehand whether releasing them would free enough
 * space for a new pin. Without the list, the node assumes that it would. Any thread; the methods block on the disk, and throw
 * {@link org.pinion.spi.ClusterException} while the datastore is unavailable.
 */
@ConsumerType
public interface ReclaimablePins extends ReclaimableContent {
    /** The roots that {@link #release} may unpin, each once. The node need not have them. The caller closes the cursor. */
    Cursor<Cid> roots();

    /** Whether a CID is one of the {@link #roots}. */
    boolean isReclaimable(Cid root);
}
