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

import java.util.Collection;
import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Caller;

/**
 * Decides what a caller may read whom {@link org.pinion.toolkit.guard.ReadGuard} restricts. Doors ask that class. Any thread; blocks.
 *
 * @spec bundles/claims/README.md "Who may read"
 */
public interface ReadRights {
    /** Whether the caller may read a block and everything below it. False if no member can tell. */
    boolean mayRead(Caller caller, Cid block);

    /** Those of many blocks that the caller is not known to reach. It reads no content, so it may name more than {@link #mayRead} refuses. */
    Set<Cid> unreadable(Caller caller, Collection<Cid> blocks);
}
