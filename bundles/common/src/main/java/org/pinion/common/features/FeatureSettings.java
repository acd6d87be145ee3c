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
package org.pinion.common.features;

import java.util.List;
import java.util.concurrent.Callable;

/** The service through which the shell records changes of features. A stock Karaf keeps its features itself, and has none. Any thread. */
public interface FeatureSettings {
    /** What the running peer has chosen; never blocks. */
    FeatureChoice current();

    /**
     * Appends entries to {@code cluster.features}, saves only that setting, and then calls {@code deployment}, so that a crash cannot
     * bring a removed feature back. Blocks.
     *
     * @return notes for the operator, with a warning if the setting could not be saved
     * @throws Exception what the deployment throws; the change is then taken back, unless it was only interrupted
     */
    List<String> change(List<String> entries, Callable<?> deployment) throws Exception;
}
