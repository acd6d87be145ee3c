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
package org.pinion.spi.content;

import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.spi.PluginApi;
import org.pinion.spi.access.Caller;
import org.pinion.spi.http.Exchange;

/**
 * Reads files as a caller, from whichever peers have their blocks, with prefetch and under the memory budget. A file is given by a
 * {@linkplain org.pinion.spi.names.ContentResolver reference}: a caller can use the names that they may see, and the CIDs that they may read. The search for
 * each block takes up to 30 seconds. Thread-safe.
 *
 * <p>Failures are {@link org.pinion.spi.ClusterException}s, with the HTTP status 400 for content that is no file, 401 for an anonymous
 * caller, 404 for an unknown name, path or CID, 410 for content on the denylist, and 503 if no memory becomes free.
 */
@PluginApi
@ProviderType
public interface ContentReader {
    /**
     * Responds to GET or HEAD with a file, as the request's caller. It honours {@code Range} and the conditional headers, whose
     * entity tags may lack their quotes. A malformed or unsatisfiable range fails with status 416, unless the file is empty. It never
     * blocks, and holds no thread while the client reads.
     *
     * @return the result for the route's handler. A failure, including the statuses 412 and 416, thereby reaches the API's {@code fail},
     *     or breaks the connection once the body has begun.
     */
    CompletionStage<Void> send(Exchange exchange, FileResponse response);

    /**
     * Opens a range of a file, which the caller must close. Blocks.
     *
     * @param offsetBytes from 0 to the size of the file; a greater one fails with the status 416
     * @param maxBytes at least 0; the range ends with the file at the latest
     */
    FileContent open(Caller caller, String reference, long offsetBytes, long maxBytes);

    /** Opens a whole file, which the caller must close. Blocks. */
    default FileContent open(Caller caller, String reference) {
        return open(caller, reference, 0, Long.MAX_VALUE);
    }
}
