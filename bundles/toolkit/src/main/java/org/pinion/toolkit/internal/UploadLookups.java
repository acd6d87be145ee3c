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

import org.pinion.json.model.content.BlockLookup;
import org.pinion.json.model.content.FoundBlocks;
import org.pinion.spi.access.Caller;

/** Finds the blocks that an upload need not send. Any thread; blocks. */
public interface UploadLookups {
    /** Asks the peers. Only a caller who may add content gets blocks protected. */
    FoundBlocks lookUp(Caller caller, BlockLookup request);
}
