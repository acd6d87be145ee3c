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
package org.pinion.spi.health.internal;

import java.util.List;
import org.pinion.spi.health.ClusterProblem;

/** What is wrong with any peer of the cluster, and what was. Never blocks; any thread. */
public interface ClusterHealth {
    /** What is wrong now, the eldest first. */
    List<ClusterProblem> problems();

    /** The latest thousand problems that are over, since this peer started; the latest first. */
    List<ClusterProblem> past();
}
