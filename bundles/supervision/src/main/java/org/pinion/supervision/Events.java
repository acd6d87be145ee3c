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
package org.pinion.supervision;

import java.time.Duration;
import java.util.Collection;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The lines of this bundle that operators and tests rely on. */
final class Events {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.supervision");

    void withoutBundle(Collection<String> sections) {
        LOG.info("no bundle is installed for these sections, so they are inactive: {}", String.join(", ", sections));
    }

    void waiting(Collection<String> components) {
        LOG.info("waiting for: {}", String.join("; ", components));
    }

    void stillStarting(Duration elapsed, Collection<String> pending) {
        LOG.info("still starting after {} s: {}", elapsed.toSeconds(), String.join("; ", pending));
    }

    void notAwaited(Duration limit, Collection<String> pending) {
        LOG.warn(
                "the start continues after waiting {} s, although {}; see cluster:components in the shell",
                limit.toSeconds(),
                String.join("; ", pending));
    }

    void failed(String doing, String reason) {
        LOG.error("error {}: {}", doing, reason);
    }

    void failedLater(String component, String reason) {
        LOG.warn("component {} failed to start; the peer continues without it: {}", component, reason);
    }

    void operational() {
        LOG.debug("the peer is operational");
    }

    void stopping(String reason) {
        LOG.info("shutting down{}", reason.isEmpty() ? "" : ": " + reason);
    }

    void notTold(String state, Exception reason) {
        LOG.warn("cannot notify systemd of {}: {}", state, reason.getMessage());
    }

    void notStopped(Exception reason) {
        LOG.error("error stopping the framework", reason);
    }
}
