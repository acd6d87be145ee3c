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
package org.pinion.api.ipfsproxy;

import java.net.ConnectException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The proxy's logger, and its message about an unreachable node. */
final class Replies {
    static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.ipfsproxy");

    private Replies() {}

    /** Why the node could not be asked, with its address and what to do. */
    static String unreachable(NodeAddress node, Throwable failure) {
        Throwable cause = failure;
        while ((cause instanceof CompletionException || cause instanceof ExecutionException)
                && cause.getCause() != null) {
            cause = cause.getCause();
        }
        String what = cause instanceof ConnectException || cause instanceof TimeoutException
                ? "cannot be reached"
                : "broke off the request";
        String text = cause.getMessage() == null ? cause.getClass().getSimpleName() : cause.getMessage();
        return "the IPFS node at " + node.text() + " " + what + ": " + text
                + "; is it running? its address is api.ipfsproxy.node_multiaddress in service.json";
    }
}
