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
package org.pinion.spi.consensus.internal;

import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;

/** Whether this peer has its cluster's records, and so knows who may use its APIs. Any thread; never blocks. */
public interface JoinState {
    /** The row in {@code META} of a store that has joined or founded a cluster. A cleanup keeps it. */
    String JOINED_ROW = "cluster/joined";

    /** The row in {@code META} of a store that was filled by an offline import, and so needs no member to join. */
    String IMPORTED_ROW = "cluster/imported";

    /** The declaration of {@link #IMPORTED_ROW}. */
    SingleRow<byte[]> IMPORTED = SingleRow.source(
            Space.META,
            IMPORTED_ROW,
            ColumnCodec.EMPTY,
            "an offline import has filled this store, so it needs no member to join");

    /** The reason for waiting until the datastore shows whether the peer has joined. */
    String OPENING = "the peer is still opening its datastore; try again when it is ready";

    /** What the peer waits for, with the next step; empty once it has joined. Anonymous callers see the text. */
    Optional<String> waiting();

    /** Completes when {@link #waiting} has become empty. Completions must not block. */
    CompletionStage<Void> joined();
}
