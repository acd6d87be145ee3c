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
package org.pinion.spi.state.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.function.Consumer;
import org.pinion.spi.consensus.internal.OfflineConsensus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.privacy.Privacy;

/** Export, import and cleanup of a pin set while the peer is down; found by {@code ServiceLoader}. */
public interface OfflineState {
    /** Writes every pin as one line of JSON, marked with who may get its content; returns how many. */
    long exportTo(Datastore store, OutputStream out, Privacy privacy) throws IOException;

    /** Whether an interrupted import has left only a part of its pins, which cannot be exported. */
    boolean isHalfImported(Datastore store);

    /**
     * Replaces the pin set by the lines of {@code in}; returns how many. All or nothing: a bad line changes nothing.
     *
     * @param beforeReplacing is told who may get the content of the new pins, after the input was found valid and while the old pin set
     *     is still there. If it throws, nothing is imported
     */
    long importFrom(Datastore store, InputStream in, Consumer<Privacy> beforeReplacing) throws IOException;

    /**
     * Removes the pin set and everything that consensus components keep: what each {@link OfflineConsensus} forgets, and
     * the rows of {@code META} whose keys start with {@code consensus/}. The pin tracker's rows go too, so that the next start
     * leaves the IPFS node's pins alone. An import does the same first. Cleaning also removes the cluster records,
     * which an import keeps.
     */
    void clean(Datastore store);

    /** As {@link #clean}, but keeps the cluster records, as an import does. */
    void cleanPins(Datastore store);
}
