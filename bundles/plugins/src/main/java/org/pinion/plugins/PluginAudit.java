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
package org.pinion.plugins;

import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Records the steps that a peer takes for an administrator, in the audit log and in its own. Thread-safe; never blocks. */
record PluginAudit(Part<AuditLog> log) {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.plugins");

    void record(String user, String action, String target, boolean succeeded, String message) {
        if (succeeded) {
            LOG.info("{}: {}", target, message);
        } else {
            LOG.warn("{} has failed: {}", target, message);
        }
        AuditLog audit = log.now();
        if (audit != null) {
            audit.record(new AuditEntry(
                    Caller.operator(user, "rollout"),
                    "local",
                    "cluster",
                    action,
                    target,
                    succeeded ? 200 : 500,
                    message));
        }
    }
}
