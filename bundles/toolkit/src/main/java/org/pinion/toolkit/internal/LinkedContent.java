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

import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/** Ends share links for the commands that remove content which only links still keep. Any thread; blocks. */
public interface LinkedContent {

    /**
     * Ends the links that come from erased content, unless their source still keeps it.
     *
     * @param roots the pins whose content has been erased; null for all that has ended
     * @return the pins that those links have kept, also if they had ended before
     */
    List<Cid> erase(@Nullable Set<Cid> roots);

    /** Ends the links that outlast the released versions of a user's name with some content, and returns how many there were. */
    int endReleased(String user, String name, Cid root);
}
