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

import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/** A guard of the quotas that also limits the trash of each user. Any thread; blocks. */
public interface TrashQuota {
    /**
     * Refuses new content while a user's trash is as large as that user's quota.
     *
     * @param content null if it is not known yet. What the user keeps or has in the trash always passes, and so does a restore
     * @throws org.pinion.spi.access.QuotaExceededException if the trash is full
     */
    void requireRoomInTrash(String user, @Nullable Cid content);
}
