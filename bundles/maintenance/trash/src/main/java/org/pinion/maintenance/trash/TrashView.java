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
package org.pinion.maintenance.trash;

import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/** The unpins that one command may see: everybody's, or one user's. For one thread at a time; blocks. */
interface TrashView {
    /** The latest unpins that match a filter, the latest first. */
    ClusterTrash.Page latest(TrashFilter filter, int limit);

    /** The pins behind a CID that match a filter, in the order of their CIDs. A page may be empty although more follow. */
    ClusterTrash.Page page(TrashFilter filter, @Nullable Cid after);

    /** The unpins of those CIDs. */
    Map<Cid, TrashedPin> lookup(List<Cid> cids);
}
