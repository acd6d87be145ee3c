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

import java.util.concurrent.CompletionStage;
import org.pinion.spi.start.BackgroundStarts;

/** A service of {@link BackgroundStarts} that can ask to be closed and created again. Repeated restarts back off up to five minutes. */
public interface Restartable {
    /** Completes with the reason, on any thread, when the service has failed and a new one may work. */
    CompletionStage<String> restartRequested();
}
