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

import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ipfsconnector.IpfsConnector;

/**
 * An {@link IpfsConnector} that also implements this distinguishes a copy that it cannot read now from one that it lacks. Such a copy does
 * not count as complete, but no drain or removal gives it up without {@code --force}. Any thread; never blocks.
 */
public interface UnavailableCopies {
    /** Whether the node's copy of a pin may be complete again once a failed disk or a missing file has returned. */
    CompletableFuture<Boolean> isUnavailable(Cid root);
}
