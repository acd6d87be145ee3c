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
package org.pinion.cli.follow;

import java.time.Duration;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.common.Waits;

/** The pause between two attempts of a command that polls another process. */
final class Pause {
    private Pause() {}

    /**
     * Sleeps on the program's main thread. The other process sends no notification that could be awaited instead.
     *
     * @param awaited named in the error
     * @throws CommandFailed if the thread is interrupted
     */
    static void of(long millis, Object awaited) {
        if (!Waits.pause(Duration.ofMillis(millis))) {
            throw new CommandFailed("waiting for " + awaited + ": stopped");
        }
    }
}
