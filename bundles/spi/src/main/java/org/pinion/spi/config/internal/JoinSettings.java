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

import org.pinion.spi.config.PeerFolder;

/**
 * What the configuration says about how this peer joins its cluster, and how others do.
 *
 * @param closedUntilJoined {@code cluster.closed_until_joined}; false for a follower and under a third-party consensus
 * @param admitsBySecret {@code admit_by_secret} of the consensus; false for a follower, under {@code *} and under a third-party consensus
 * @param listsTrustedPeers whether its {@code trusted_peers} has an entry, apart from those of {@code --bootstrap}
 * @param trustsBootstrap false if the daemon was started with {@code --no-trust}
 */
public record JoinSettings(
        boolean closedUntilJoined, boolean admitsBySecret, boolean listsTrustedPeers, boolean trustsBootstrap) {
    /** A peer that neither waits for members nor admits any. */
    public static final JoinSettings NONE = new JoinSettings(false, false, false, false);

    /** The file in {@link PeerFolder#own} that lets a peer found a cluster, once. It holds that peer's ID, or nothing for any ID. */
    public static final String FOUNDER_FILE = "founder";

    /**
     * The file in {@link PeerFolder#own} that keeps a new peer from serving requests without credentials, because the peers that it was
     * pointed at may require them. {@code init} writes it, and the daemon deletes it once it knows.
     */
    public static final String AWAITS_MEMBER_FILE = "awaits-member";
}
