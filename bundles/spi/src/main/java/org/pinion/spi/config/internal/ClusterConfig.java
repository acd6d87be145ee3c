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

import org.pinion.spi.config.Secrets;
import org.pinion.spi.privacy.Privacy;

/** The cluster section of this peer. Registered as a service; replaced by a new one when the section changes. */
public interface ClusterConfig {
    /** The component property that is true in the section of the embedded node while content may go only to trusted peers. */
    String PRIVATE_PROPERTY = "pinion.private";

    /** The component property that is true in the section of the embedded node if {@link Secrets} has its {@code swarm_key}. */
    String SWARM_KEY_PROPERTY = "pinion.swarm";

    /** The settings. */
    ClusterSettings settings();

    /** When copies of the pin set are made. */
    default BackupSettings backups() {
        return BackupSettings.NONE;
    }

    /**
     * What this peer's node enforces, and the peer announces to the others. The swarm key of a Kubo daemon is not known. An API asks
     * {@link org.pinion.spi.privacy.LocalPrivacy#ofContent} instead.
     */
    default Privacy privacy() {
        return Privacy.PUBLIC;
    }

    /** Whether this peer relays for others while it is publicly reachable. */
    default boolean relays() {
        return false;
    }

    /** Whether the router is asked to let the cluster's port in. */
    default boolean mapsPorts() {
        return false;
    }

    /** Whether this peer's own configuration lets administrators install plugins on it through the cluster. */
    default boolean acceptsPlugins() {
        return false;
    }

    /** Whether this peer proposes TLS before Noise when it dials. Both run inside the private network of the cluster secret. */
    default boolean prefersTls() {
        return false;
    }

    /** What this peer takes of the pins that every peer holds, if it is a follower. */
    default FollowerShare share() {
        return FollowerShare.ALL;
    }

    /** How this peer joins its cluster, and how others do. */
    default JoinSettings joining() {
        return JoinSettings.NONE;
    }

    /** Whether the configuration has a section that makes the APIs require authentication, even if its component has not started. */
    default boolean configuresAuthenticator() {
        return false;
    }

    /** Whether one of the APIs that can unpin has {@code basic_auth_credentials}, which makes all of them require authentication. */
    default boolean hasApiPasswords() {
        return false;
    }
}
