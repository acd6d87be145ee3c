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
package org.pinion.spi.access.internal;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.flow.Cursor;

/**
 * The pins of users. Several users may request one CID; its pin has the strongest terms, and is removed when the last request
 * ends. Every method takes a {@link Caller.Kind#USER} and refuses others with {@code FORBIDDEN}; an operator uses the cluster's
 * own services. Any thread that may block on the disk.
 *
 * <p>A change fails with {@link QuotaExceededException}, with {@code FORBIDDEN} if the caller's role does not allow it, or as
 * those of {@link org.pinion.spi.cluster.Pinset} do. Another user's request is {@code NOT_FOUND}, like one that does not exist.
 */
public interface PinRequests {
    /** The pin set as the caller sees and changes it. It is cheap, and meant for one call of an API. Never blocks. */
    PinView view(Caller caller);

    /** Makes a new request, also for a CID that the caller has requested already. Completes when the pin is durable. */
    CompletionStage<PinRequest> create(Caller caller, Pin pin);

    /** Makes a new request and then ends the old one, so that their shared blocks stay. The quota does not count the old one. */
    CompletionStage<PinRequest> replace(Caller caller, String id, Pin pin);

    /** Ends one request, and completes with it. */
    CompletionStage<PinRequest> end(Caller caller, String id);

    /** The caller's request with that ID. Any text is accepted. */
    Optional<PinRequest> get(Caller caller, String id);

    /** The caller's requests for a CID, newest first. */
    List<PinRequest> of(Caller caller, Cid cid);

    /**
     * The caller's own requests, newest first, also if the caller sees all pins.
     *
     * @param before only those created earlier than this; null for all
     */
    Cursor<PinRequest> list(Caller caller, @Nullable Instant before);
}
