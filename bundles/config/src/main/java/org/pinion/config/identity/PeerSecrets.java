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
package org.pinion.config.identity;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.ClusterSecretHex;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.internal.ClusterSecrets;

/**
 * Holds this peer's keys and credentials and keeps them out of messages. The secrets of sections can change at run
 * time.
 */
public final class PeerSecrets implements Secrets {
    private final IdentityFile identity;
    private volatile ClusterSecrets cluster;
    private final Map<String, Map<String, String>> byPid = new ConcurrentHashMap<>();

    public PeerSecrets(IdentityFile identity, ClusterSecrets cluster) {
        this.identity = identity;
        this.cluster = cluster;
    }

    /** Replaces the cluster secrets, which must be valid. */
    public void rotate(ClusterSecrets rotated) {
        cluster = rotated;
    }

    /** Stores a section's secrets and returns true if they changed. */
    public boolean accept(ActiveSection section) {
        Map<String, String> fresh = section.label().equals("cluster") ? Map.of() : Map.copyOf(section.secrets());
        Map<String, String> old = byPid.put(section.pid(), fresh);
        return !fresh.equals(old == null ? Map.of() : old);
    }

    @Override
    public PeerId peerId() {
        return identity.id();
    }

    @Override
    public PrivateKey privateKey() {
        return identity.key();
    }

    @Override
    public Optional<byte[]> clusterSecret() {
        return Optional.of(ClusterSecretHex.decode(cluster.current())).filter(secret -> secret.length > 0);
    }

    @Override
    public List<byte[]> otherClusterSecrets() {
        return cluster.others().stream().map(ClusterSecretHex::decode).toList();
    }

    @Override
    public Optional<String> value(String pid, String key) {
        return Optional.ofNullable(byPid.getOrDefault(pid, Map.of()).get(key));
    }

    @Override
    public String toString() {
        return "PeerSecrets[" + identity.id() + "]";
    }
}
