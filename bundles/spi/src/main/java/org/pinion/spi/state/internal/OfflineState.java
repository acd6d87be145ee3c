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
import java.io.UncheckedIOException;
import java.util.function.Consumer;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.OfflineConsensus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.privacy.Privacy;

/** Export, import and cleanup of a pin set while the peer is down; found by {@code ServiceLoader}. */
@ConsumerType
public interface OfflineState {
    /** Writes every pin as one line of JSON; returns how many. */
    long exportTo(Datastore store, OutputStream out) throws IOException;

    /** The same for pins that only some may get. An implementation that cannot record that refuses with {@code NOT_SUPPORTED}. */
    default long exportTo(Datastore store, OutputStream out, Privacy privacy) throws IOException {
        if (!privacy.equals(Privacy.PUBLIC)) {
            throw new ClusterException(ErrorCode.NOT_SUPPORTED, getClass().getName() + " cannot mark pins as private");
        }
        return exportTo(store, out);
    }

    /** Whether an interrupted import has left only a part of its pins, which cannot be exported. */
    default boolean isHalfImported(Datastore store) {
        return false;
    }

    /** Replaces the pin set by the lines of {@code in}; returns how many. All or nothing: a bad line changes nothing. */
    long importFrom(Datastore store, InputStream in) throws IOException;

    /**
     * As {@link #importFrom(Datastore, InputStream)}, with a step that runs while the old pin set is still there, if possible
     * only after the input was found valid. If the step throws, nothing is imported.
     */
    default long importFrom(Datastore store, InputStream in, Runnable beforeReplacing) throws IOException {
        beforeReplacing.run();
        return importFrom(store, in);
    }

    /** As {@link #importFrom(Datastore, InputStream, Runnable)}, and the step is told who may get the content of the new pins. */
    default long importChecked(Datastore store, InputStream in, Consumer<Privacy> beforeReplacing) throws IOException {
        return importFrom(store, in, () -> beforeReplacing.accept(Privacy.PUBLIC));
    }

    /**
     * Removes the pin set and everything that consensus components keep: what each {@link OfflineConsensus} forgets, and
     * the rows of {@code META} whose keys start with {@code consensus/}. The pin tracker's rows go too, so that the next start
     * leaves the IPFS node's pins alone. An import does the same first. Cleaning also removes the cluster records,
     * which an import keeps.
     */
    void clean(Datastore store);

    /** As {@link #clean}, but keeps the cluster records, as an import does. */
    default void cleanPins(Datastore store) {
        try {
            importFrom(store, InputStream.nullInputStream());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
