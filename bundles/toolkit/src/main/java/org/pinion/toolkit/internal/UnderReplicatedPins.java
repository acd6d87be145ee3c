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

import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;

/**
 * Lists the pins that are {@linkplain PinCopies#isUnderReplicated short of copies}, in the order of their CIDs. Thread-safe; asks other
 * peers and blocks. Fails with {@code FORBIDDEN} on a follower.
 */
public interface UnderReplicatedPins {
    /** Those of the whole pin set, behind a CID or from the start if it is null. */
    Cursor<Pin> list(@Nullable Cid after);

    /** Those among some pins, which are sorted by CID. */
    Cursor<Pin> among(Supplier<Cursor<Pin>> pins);
}
