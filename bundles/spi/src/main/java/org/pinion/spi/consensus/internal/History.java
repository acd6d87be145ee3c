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

import java.util.concurrent.CompletionStage;
import org.pinion.spi.consensus.HistoryReport;

/**
 * Makes what is stored of past changes small while the peer runs. Registered by a consensus component that would keep all of
 * them for ever; others have no such service. Any thread.
 */
@FunctionalInterface
public interface History {
    /**
     * Prunes the history that is no longer needed; pins do not change. Fails with {@code FORBIDDEN} when other peers
     * may need it, with {@code UNAVAILABLE} when it is under way already or there is no datastore.
     *
     * @param dryRun only tell what would go, and who may need it
     * @param force do it though others may need it
     */
    CompletionStage<HistoryReport> compact(boolean dryRun, boolean force);
}
