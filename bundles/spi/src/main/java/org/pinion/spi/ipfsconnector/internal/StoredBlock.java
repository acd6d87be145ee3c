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
package org.pinion.spi.ipfsconnector.internal;

import org.jspecify.annotations.Nullable;

/**
 * The result of {@link IpfsScrub#readStored}.
 *
 * @param data the bytes of an intact block, otherwise null; not copied
 * @param isMissing whether this is {@link #MISSING}
 */
public record StoredBlock(byte @Nullable [] data, boolean isMissing) {
    /** The node has stored the block, but its bytes are unreadable or do not match its hash. */
    public static final StoredBlock CORRUPT = new StoredBlock(null, false);

    /** The node does not have the block. That is damage only while a pin needs it. */
    public static final StoredBlock MISSING = new StoredBlock(null, true);

    /** Not a compact constructor, in which the null checker would miss the annotation of the array. */
    public StoredBlock(byte @Nullable [] data, boolean isMissing) {
        this.data = data;
        this.isMissing = isMissing;
    }

    /** A block that matches its hash. The array is not copied, and must not be changed. */
    public static StoredBlock intact(byte[] data) {
        return new StoredBlock(data, false);
    }
}
