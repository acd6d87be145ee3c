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
package org.pinion.ipfsconnector.embedded.gc;

import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** The highest ranked {@link ReclaimableContent}, such as the trash, if there is one. Thread-safe; methods block. */
final class ReclaimableSources {
    private final Part<ReclaimableContent> content;

    ReclaimableSources(Parts parts) {
        content = parts.of(ReclaimableContent.class);
    }

    /** Returns whether anything was unpinned. */
    boolean release(long bytes) {
        ReclaimableContent current = content.now();
        return current != null && current.release(bytes);
    }

    void releaseAll() {
        ReclaimableContent current = content.now();
        if (current != null) {
            current.releaseAll();
        }
    }
}
