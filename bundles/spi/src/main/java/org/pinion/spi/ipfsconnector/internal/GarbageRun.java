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
package org.pinion.spi.ipfsconnector.internal;

import org.pinion.spi.RepoGc;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsRepo;

/** A garbage collection that can tell what it kept; what {@link IpfsRepo#collectGarbage()} gives if the node knows. */
public interface GarbageRun extends Cursor<RepoGc.Removed> {
    /** Blocks that no pin needs and that stay for now; complete at the end of the run, also after it was closed. */
    long heldBack();
}
