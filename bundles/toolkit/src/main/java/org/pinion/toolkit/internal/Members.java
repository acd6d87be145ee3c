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

import org.pinion.spi.exec.Cancellable;

/** Serves the current {@link MembershipSnapshot}. Any thread; never asks the network. */
public interface Members {
    /** The current snapshot. Read it once for each decision. */
    MembershipSnapshot snapshot();

    /** Calls a listener, which must not block, whenever the snapshot may have changed, and at the latest with the next ping. */
    Cancellable listen(Runnable changed);
}
