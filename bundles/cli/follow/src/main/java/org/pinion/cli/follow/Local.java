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
package org.pinion.cli.follow;

import org.pinion.cli.launcher.CommandFailed;
import org.pinion.spi.config.internal.FollowerShare;

/**
 * What a follower decides for its own machine; it stands in {@code local.json} of the peer's folder.
 *
 * @param ipfs {@code embedded}, or {@code kubo}
 * @param share a number of pins, or a size; empty = everything
 */
record Local(String ipfs, String share) {
    boolean isEmbedded() {
        return ipfs.equals("embedded");
    }

    /** Refuses what the peer would not start with. */
    void check() {
        try {
            FollowerShare.parse(share);
        } catch (IllegalArgumentException e) {
            throw new CommandFailed("reading --share: " + e.getMessage(), e);
        }
    }
}
