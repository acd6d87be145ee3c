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

import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.flow.Cursor;

/** Adds content as the new version of the caller's name. Any thread; blocks. */
public interface VersionedAdder {
    /**
     * How the name changes.
     *
     * @param keep how many versions stay pinned; 0 for as many as before, which is 1 at first
     * @param allowsEmpty whether empty content may replace other content
     * @param waitTimeout how long to wait for the copies, such as {@code 30m}; empty for the default
     * @param merge how to keep the options that the name has for the same content; null to replace them
     * @param isIncomplete whether the client has left out files that it could not read; it is final once the upload has ended
     */
    record Options(
            int keep,
            boolean allowsEmpty,
            String waitTimeout,
            @Nullable PinMerge merge,
            BooleanSupplier isIncomplete) {
        /** For complete content. */
        public Options(int keep, boolean allowsEmpty, String waitTimeout, @Nullable PinMerge merge) {
            this(keep, allowsEmpty, waitTimeout, merge, () -> false);
        }
    }

    /**
     * Returns when the blocks are stored and claimed under the name in {@code params}. The name switches while the cursor is read, which
     * reports once a second. Closing it earlier gives the new content up.
     *
     * @throws ClusterException also while the cursor is read; with the status 409 if a concurrent run has overtaken this one
     */
    Cursor<PublishProgress> add(Caller caller, AddSource source, AddParams params, Options options, AddOutput output)
            throws IOException;
}
