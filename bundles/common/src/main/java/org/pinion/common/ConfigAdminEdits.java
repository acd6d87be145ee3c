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
package org.pinion.common;

import java.util.List;
import java.util.concurrent.Callable;

/** Reports the refusal of an edit to its author, for which Config Admin has no way. Any thread. */
public interface ConfigAdminEdits {
    /**
     * Runs an edit of Config Admin's configurations on the calling thread.
     *
     * @return the reasons for which the peer has refused it and restored the previous values; empty if it has not
     * @throws Exception whatever the edit throws
     */
    List<String> refusalsOf(Callable<?> edit) throws Exception;
}
