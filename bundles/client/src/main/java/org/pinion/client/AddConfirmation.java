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
package org.pinion.client;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.adder.AddOutput.Added;

/**
 * Confirms an add whose result a proxy may have dropped. Peers of IPFS Cluster report a failed add
 * only in a trailer, so the proof of success is that the last line names the root, and that the root is in the pin set.
 */
final class AddConfirmation {
    /** A batched or replicated write shows in the pin set with a delay. */
    private static final Duration WAIT = Duration.ofSeconds(10);

    private static final Duration POLL = Duration.ofMillis(250);

    private AddConfirmation() {}

    /**
     * Returns if the add succeeded.
     *
     * @param target the path and query of the request
     * @param last the last line with a CID, if there was one
     * @param lookUp reads a pin, and fails with status 404 if there is none
     */
    static void require(String target, @Nullable Added last, Consumer<Cid> lookUp) throws InterruptedIOException {
        List<String> query = List.of(target.split("[?&]", -1));
        Cid root = last == null ? null : last.cid();
        if (last == null || root == null || !isRoot(last.name(), query)) {
            throw unconfirmed("its output ends before the root");
        }
        if (query.contains("no-pin=true")) {
            return;
        }
        long deadline = System.nanoTime() + WAIT.toNanos();
        while (!isPinned(root, lookUp)) {
            if (System.nanoTime() - deadline >= 0) {
                throw unconfirmed(root + " is not in the pin set after " + WAIT.toSeconds() + " s");
            }
            if (!Waits.pause(POLL)) {
                throw new InterruptedIOException("interrupted while waiting for the pin of " + root);
            }
        }
    }

    private static boolean isRoot(String name, List<String> query) {
        if (query.contains("shard=true") || query.contains("format=car")) {
            return true; // their lines are not named by paths
        }
        return query.contains("wrap-with-directory=true") ? name.isEmpty() : name.indexOf('/') < 0;
    }

    private static boolean isPinned(Cid root, Consumer<Cid> lookUp) {
        try {
            lookUp.accept(root);
            return true;
        } catch (ApiException e) {
            if (e.code() != 404) {
                throw e;
            }
            return false;
        }
    }

    private static ApiException unconfirmed(String why) {
        String message =
                "the add cannot be confirmed: " + why + ". This peer reports failures only in a trailer, which the"
                        + " proxy in front of it may drop; see the peer's log, or add again without the proxy";
        return new ApiException(message, new IOException(why));
    }
}
