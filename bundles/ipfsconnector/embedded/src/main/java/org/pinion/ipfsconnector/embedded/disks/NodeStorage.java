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
package org.pinion.ipfsconnector.embedded.disks;

/** What the commands for disks need of the embedded node. */
public interface NodeStorage {
    /** The setting {@code storage_max}; the maximum for {@code auto}. */
    long storageMaxBytes();

    /** Gives up the recovered blocks that no pin needs, and returns the report. It may have to read them all. */
    String releaseRecovered();
}
