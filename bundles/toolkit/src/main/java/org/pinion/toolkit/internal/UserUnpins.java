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

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;

/**
 * The unpins that users have made themselves, while {@link SelfService#restore} was on. They do not depend on whether others still
 * have the content. An unpin is hidden once its user has made the request again. Any thread; blocks.
 */
public interface UserUnpins {
    /** How long the records of ended requests, and so the unpins, are kept. */
    Duration MAX_AGE = Duration.ofDays(30);

    /**
     * A user's latest unpin of a CID.
     *
     * @param pin the CID with the user's own options
     * @param unpinnedMillis the time since the epoch
     * @param bytes the size of one copy; negative if unknown
     */
    record Unpin(Pin pin, long unpinnedMillis, long bytes) {}

    /** A user's unpins since a time, in the order of their CIDs' bytes, from behind one of them or from the start. */
    Cursor<Unpin> list(String user, long sinceMillis, @Nullable Cid after);

    /** A user's unpin of a CID. */
    Optional<Unpin> get(String user, Cid cid);

    /** Whether a user has a CID pinned. */
    boolean isPinned(String user, Cid cid);

    /**
     * Brings back the requests that an unpin has ended, within the user's quota. Those that have expired lose their expiry.
     *
     * @param content the CID and its type, with the peers that have a copy as allocations
     * @param parts the shards and the cluster DAG of sharded content that are not in the pin set
     */
    void restore(String user, Pin content, List<Pin> parts);
}
