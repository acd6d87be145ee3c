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
package org.pinion.access.keyring.sealing;

import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.access.internal.SealedValues;
import org.pinion.toolkit.internal.SecretReplacement;

/** Rotates the recovery secret after a removal. The new one is not part of the report, which also goes into logs. */
record RecoveryReplacement(Supplier<ClusterKeyring> keyrings, List<SealedValues> values, ExposedSecrets exposed)
        implements SecretReplacement {
    @Override
    public SecretReplacement.Secret secret() {
        return SecretReplacement.Secret.RECOVERY_SECRET;
    }

    @Override
    public Optional<String> replace(PeerId removed, SecretReplacement.Cause cause) {
        ClusterKeyring keyring = keyrings.get();
        keyring.exchange();
        Optional<String> former = keyring.recoveryId();
        if (former.isEmpty()) {
            return Optional.empty();
        }
        try {
            return Optional.of("Save the output of \"ipfs-cluster-ctl secrets recovery\", which later backups need,"
                    + " and keep the former secret for the earlier ones."
                    + keyring.replaceRecoverySecret(List.copyOf(values)));
        } finally {
            // A rotation that fails while it seals the values again has changed the secret too.
            String now = keyring.recoveryId().orElseThrow();
            if (now.equals(former.get())) {
                exposed.recoverySecretKnownTo(removed, now);
            } else {
                exposed.recoverySecretReplaced(removed, now);
            }
        }
    }
}
