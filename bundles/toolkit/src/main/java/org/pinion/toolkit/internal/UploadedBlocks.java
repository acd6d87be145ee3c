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

import org.pinion.ipld.multiformats.Cid;

/** The blocks that restricted users have recently sent to this peer, which may have no claim yet. Any thread; never blocks. */
public interface UploadedBlocks {
    /** Whether a user has sent a block, and has sent or may read everything below it. */
    boolean isSentBy(String user, Cid block);
}
