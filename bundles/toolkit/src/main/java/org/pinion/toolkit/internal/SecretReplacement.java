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

import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;

/** Replaces one secret of the cluster that the machine of a removed peer may still have. Any thread; blocks. */
public interface SecretReplacement {
    /** The secrets in the order of their replacement. Each keeps the machine from learning the next. */
    enum Secret {
        CLUSTER_SECRET("the cluster secret"),
        RECOVERY_SECRET("the recovery secret"),
        AUTHORITY("the certificate authority"),
        WEBHOOK_SECRETS("the secrets of webhooks");

        private final String title;

        Secret(String title) {
            this.title = title;
        }

        /** Its name in a sentence. */
        public String title() {
            return title;
        }
    }

    /** Why secrets are replaced. */
    enum Cause {
        /** The peer was removed by force, or has not confirmed that it has erased them. */
        UNCONFIRMED,
        /** The operator repeats a forced removal, to replace what could not be replaced before. */
        REPEATED,
        /** The peer has erased its files, but its operator also keeps the secret elsewhere, as in a variable. */
        KEPT_BY_OPERATOR
    }

    /** Reports that a removed peer has erased the secret, or that its disks are safe, so the secret stays. */
    default void erasedBy(PeerId removed) {}

    /** The secret that this service replaces. */
    Secret secret();

    /**
     * Replaces the secret on all members, or on none.
     *
     * @return what the operator and the clients have to do now; empty if the cluster has no such secret that the peer knew
     * @throws org.pinion.spi.ClusterException with the reason and the next step, if the former secret still works
     */
    Optional<String> replace(PeerId removed, Cause cause);
}
