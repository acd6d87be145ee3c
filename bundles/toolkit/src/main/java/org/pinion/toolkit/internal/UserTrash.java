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

import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/** What each user has in the trash, by the ended claims. It authorizes nobody. Any thread; blocks. */
public interface UserTrash {
    /** The bytes of one copy, by this peer's records. It reads a counter and the latest changes, and waits for no other peer. The first call
     * for a user counts what is there already. */
    long bytesOf(String user);

    /** As {@link #bytesOf}, after catching up with a majority if one responds. */
    long currentBytesOf(String user);

    /** Whether a user keeps content or has it in the trash, so that claiming it again takes no further space. */
    boolean has(String user, Cid content);

    /**
     * Gives up ended claims of one user, and passes on the pins that nobody keeps, and that no other user has in the trash.
     *
     * @param selection null for all that counts for the user
     */
    void erase(String user, ClaimHistory.@Nullable Selection selection, Consumer<Cid> unwanted);
}
