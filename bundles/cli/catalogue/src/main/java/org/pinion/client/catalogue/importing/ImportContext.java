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
package org.pinion.client.catalogue.importing;

import java.time.Duration;
import java.time.Instant;

/** What the program that runs an import provides. Any thread. */
public interface ImportContext {
    Instant now();

    /** Sleeps on the calling thread; an interrupt ends it with an unchecked exception. */
    void pause(Duration time);

    /** Runs a task on another thread; may reject it. */
    void execute(Runnable task);

    /** Tells the user something that is not a result, such as why the import is waiting. */
    void notice(String text);
}
