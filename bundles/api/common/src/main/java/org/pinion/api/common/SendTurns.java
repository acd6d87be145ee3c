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
package org.pinion.api.common;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Runs the turns of downloads that continue after a pause. Of those without memory for their blocks only a few run at once, because each
 * thread that waits for a core would hold a block. Thread-safe.
 */
final class SendTurns {
    /** A turn that is running may be waiting for another node, so the next one does not wait for it longer than this. */
    private static final long MAX_WAIT_MILLIS = 250;

    private final Semaphore running =
            new Semaphore(Math.max(8, 2 * Runtime.getRuntime().availableProcessors()), true);

    /** See {@link BodySender#sendSome}. */
    @Nullable
    CompletableFuture<Void> take(BodySender sender) throws Exception {
        boolean counts = !sender.hasMemoryForBlock() && running.tryAcquire(MAX_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        try {
            return sender.sendSome();
        } finally {
            if (counts) {
                running.release();
            }
        }
    }
}
