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
package org.pinion.spi.stored;

import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** Reports the progress of one pin. For one caller at a time, except {@link #close}. */
public interface StorageWatch extends AutoCloseable {
    /**
     * The first call completes when the holders have been asked. Each later one completes when the status differs from the last one
     * that was returned, or with the same status after {@code maxWait}.
     */
    CompletionStage<StorageStatus> next(Duration maxWait);

    /** Ends the watch, and fails a pending call with {@code UNAVAILABLE}. */
    @Override
    void close();
}
