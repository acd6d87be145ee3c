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
package org.pinion.ipld.dag.path;

import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A text is not an {@link IpfsPath}. The message is Kubo's. */
public final class InvalidPathException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    InvalidPathException(String path, String reason, @Nullable IllegalArgumentException cidError) {
        super("invalid path \"" + path + "\": " + reason, cidError);
    }

    /** Why the root is not a CID, for APIs with messages of their own; empty if root or namespace is missing. */
    public Optional<String> cidError() {
        return Optional.ofNullable(getCause()).map(Throwable::getMessage);
    }
}
