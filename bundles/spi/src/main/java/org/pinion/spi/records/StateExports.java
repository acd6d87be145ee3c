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
package org.pinion.spi.records;

import java.util.function.Supplier;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;

/**
 * Reads all cluster records for an export, whatever their rows are. Any thread; blocks on the disk. The methods throw a
 * {@link org.pinion.spi.ClusterException} with {@code NOT_SUPPORTED} if the peer has no cluster records.
 */
public interface StateExports {
    /** Why a request for the records is sensitive while {@link #hasUnsealedSecrets} holds. */
    String UNSEALED = "would reveal the secret of a webhook that is not sealed";

    /** As {@link StateSnapshot.Source#snapshot}. */
    StateSnapshot snapshot(Supplier<Cursor<Pin>> pins);

    /** Whether the records have a secret in plain text. */
    boolean hasUnsealedSecrets();
}
