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
package org.pinion.toolkit.internal;

import java.time.Duration;

/**
 * Tells the histories how far back the trash reaches on this peer's clock. The trash ages by uptime, so that is further than its retention after
 * downtime or a jump of the clock. Any thread; may block on the disk.
 */
public interface TrashReach {
    /** The {@link #span} of the longest retention of any member, or of a minimum if that is longer. */
    Duration reach(Duration atLeast);

    /** A length of time that goes back to before any time that this peer's clock has shown, and any end that has arrived, during the last {@code uptime}; at least that. */
    Duration span(Duration uptime);
}
