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
package org.pinion.config.live;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.identity.PeerSecrets;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterSecretStore;
import org.pinion.spi.config.internal.ClusterSecrets;

/** Keeps the cluster secrets in the section {@code cluster} of service.json, or else in a {@link org.pinion.config.load.RotatedSecretsFile}. Any thread. */
public final class ServiceFileSecrets implements ClusterSecretStore {
    private static final String CURRENT = "secret";
    private static final String NEXT = "next_secret";
    private static final String PREVIOUS = "previous_secret";

    private final RunningConfig config;
    private final PeerSecrets peerSecrets;

    /** Writes to {@code config}, and keeps {@code peerSecrets} in step. */
    public ServiceFileSecrets(RunningConfig config, PeerSecrets peerSecrets) {
        this.config = config;
        this.peerSecrets = peerSecrets;
    }

    /** The secrets of a configuration. */
    public static ClusterSecrets of(LoadedConfig loaded) {
        SettingValues values = loaded.values(Schema.CLUSTER.label());
        return new ClusterSecrets(values.text(CURRENT), values.text(NEXT), values.text(PREVIOUS));
    }

    @Override
    public ClusterSecrets read() {
        return of(config.current().loaded());
    }

    @Override
    public Optional<String> obstacle() {
        Path own = PeerPaths.own(config.current().loaded().folder());
        return fitsServiceFile() || Files.notExists(own) || Files.isWritable(own)
                ? Optional.empty()
                : Optional.of("the folder " + own + " is read-only");
    }

    private boolean fitsServiceFile() {
        LoadedConfig loaded = config.current().loaded();
        return !loaded.rotatedSecrets().isInForce()
                && Stream.of(CURRENT, NEXT, PREVIOUS)
                        .allMatch(path -> loaded.variable(
                                        Schema.CLUSTER, Schema.CLUSTER.key(path).orElseThrow())
                                .isEmpty())
                && config.saveObstacle().isEmpty()
                && Files.isWritable(loaded.folder().resolve(ServiceFile.FILE));
    }

    @Override
    public synchronized void write(ClusterSecrets secrets) throws IOException {
        Map<String, String> values =
                Map.of(CURRENT, secrets.current(), NEXT, secrets.next(), PREVIOUS, secrets.previous());
        values.forEach((key, value) -> {
            if (!value.matches("([0-9a-f]{64})?")) {
                throw new ClusterException(ErrorCode.BAD_REQUEST, "cluster." + key + " must be 64 hexadecimal digits");
            }
        });
        if (fitsServiceFile()) {
            config.saveAsApplied(values);
        } else {
            config.overrideAsApplied(values);
        }
        peerSecrets.rotate(secrets);
    }
}
