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
package org.pinion.spi.start.internal;

import java.util.List;
import java.util.concurrent.CompletionStage;

/** Whether the bundles, components and API listeners of this peer have started. The peer is not ready before. Any thread. */
public interface StartProgress {
    /** One sentence for each thing that the start waits for. It is empty once the start has finished. Never blocks. */
    List<String> pending();

    /** Completes when {@link #pending} has become empty. It never completes in a peer that fails to start. */
    CompletionStage<Void> finished();
}
