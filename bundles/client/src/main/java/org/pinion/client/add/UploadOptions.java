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
package org.pinion.client.add;

import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How a {@link FileTree} is uploaded.
 *
 * @param hashCache a folder in which the CIDs of files are remembered by their sizes and times; null for none
 * @param rehash whether every file is read, whatever the cache says, and the holders read their copies
 * @param retryFor how long a broken upload is retried without getting further; zero for never
 */
public record UploadOptions(@Nullable Path hashCache, boolean rehash, Duration retryFor, UploadListener listener) {
    /** No cache, no listener, and retries for two minutes. */
    public static final UploadOptions DEFAULT =
            new UploadOptions(null, false, Duration.ofMinutes(2), UploadListener.NONE);
}
