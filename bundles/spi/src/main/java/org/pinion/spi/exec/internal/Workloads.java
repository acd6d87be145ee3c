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

import java.util.List;
import org.pinion.spi.exec.Executors;

/** Tells how busy the lanes and pools of {@link Executors} are. Safe for any thread; cheap enough for every few seconds. */
public interface Workloads {
    /** The name under which the closed ones are summed up. */
    String CLOSED = "closed";

    /**
     * All that are open, by name, and at the end one called {@link #CLOSED}: what those did together that are closed. So
     * the sums of {@code done} and {@code refused} never fall.
     */
    List<Workload> workloads();
}
