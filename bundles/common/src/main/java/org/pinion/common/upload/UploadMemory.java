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
package org.pinion.common.upload;

/** How much of the memory budget an add reserves. */
public final class UploadMemory {
    /** The blocks that an add keeps until its holders have them, and those that it hashes, looks up and writes meanwhile. */
    private static final long MAX_BYTES = 6 << 20;

    /** The buffers of the parser and of the response, and the chunk that is being filled. */
    private static final long FIXED_BYTES = 384 << 10;

    private UploadMemory() {}

    /** The reservation for content of a size, which is negative if it is unknown. */
    public static long bytes(long contentBytes) {
        return contentBytes < 0 ? MAX_BYTES : Math.min(MAX_BYTES, FIXED_BYTES + 2 * Math.min(MAX_BYTES, contentBytes));
    }
}
