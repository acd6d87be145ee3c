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
package org.pinion.spi.access;

import java.util.concurrent.CompletionStage;
import org.osgi.annotation.versioning.ProviderType;
import org.pinion.spi.PluginApi;

/** The state of authentication on this peer's APIs, provided by the HTTP server. Any thread. */
@PluginApi
@ProviderType
public interface ApiAuthentication {
    /** The file in {@link org.pinion.spi.config.PeerFolder#own} that lists the authenticators that have been in use. */
    String FILE = "authentication-in-use";

    /** The table of cluster records whose row {@code required} says that some member requires authentication. */
    String TABLE = "authentication";

    /**
     * Whether an {@link Authenticator} is in use or has ever been. The peer remembers this in its folder, so the APIs stay closed
     * while the authenticator is stopped. Never blocks.
     */
    boolean isInUse();

    /**
     * Whether the APIs whose {@code authentication} is {@code auto} need a credential: because authentication {@link #isInUse}, the
     * cluster is not public, or an API that can unpin has passwords. Never blocks.
     */
    boolean isRequired();

    /**
     * Asks the authenticators again and stores the result before it returns. An authenticator calls this when it comes into use;
     * otherwise the server notices that with the next request or health check. Blocks on the disk.
     */
    void refresh();

    /** Makes {@link #isInUse} true for good without an authenticator, because the cluster requires it. Blocks on the disk. */
    void require();

    /** Completes when {@link #isInUse} has become true. Completions must not block. */
    CompletionStage<Void> whenInUse();

    /**
     * A bearer token with which one API of this process calls another as the operator, after it has authorized its own caller.
     * It is random, ends with the process, and must not be sent to any other program.
     */
    String internalToken();
}
