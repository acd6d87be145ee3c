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
package org.pinion.spi.exec.internal;

import java.time.Duration;

/**
 * What a lane or pool has to do and has done, as it was when somebody asked. Its numbers are taken one after another and
 * may differ by tasks that came or ended meanwhile.
 *
 * @param name what it was made with; several may have the same
 * @param threads how many tasks it runs at once, at most; 1 is a lane or a pool of one
 * @param maxQueued how many tasks may wait
 * @param waiting how many tasks wait; in a lane also those that count against no bound, which may pass it
 * @param running how many tasks run
 * @param runningFor since when the one runs that runs longest; zero when none does
 * @param done how many tasks ended, well or not
 * @param refused how many tasks did not fit
 * @param longest what the longest task took that ended
 */
public record Workload(
        String name,
        int threads,
        int maxQueued,
        int waiting,
        int running,
        Duration runningFor,
        long done,
        long refused,
        Duration longest) {}
