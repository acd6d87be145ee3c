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
package org.pinion.spi.config.internal;

/** The settings that an operator has set for all peers, which are kept in the cluster records. Any thread. */
public interface ClusterPolicy {
    /** The table of the policy. While it is empty, there is nothing to apply. */
    String TABLE = "policy";

    /** The key of the row that sets up OpenID Connect. With it the cluster requires authentication, even on a peer that cannot apply it. */
    String OIDC_ROW = "access.oidc";

    /** The key of the row that makes the cluster private or public. */
    String PRIVATE_ROW = "cluster.private";

    /** The code of the {@link org.pinion.spi.health.Problem} of a peer that refuses or overrides a value of the policy. */
    String NOT_APPLIED = "policy-not-applied";

    /**
     * Applies the policy in this peer's records, and blocks until the components have it. What this peer cannot apply becomes a
     * problem in its health, and does not fail the call.
     *
     * @throws org.pinion.spi.ClusterException if the records cannot be read
     */
    void catchUp();

    /** As {@link #catchUp()}, and returns whether nothing of a section was refused or is left over from an earlier policy. */
    boolean catchUp(String section);
}
