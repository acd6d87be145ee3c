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

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pinion.common.RecoverySecrets;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.internal.SecretRecovery;
import org.pinion.toolkit.text.ReportTexts;

/** Recovers the sealing secrets of a backup, for a running peer or a stopped one. Any thread; blocks on the disk. */
public final class BackupRecovery implements SecretRecovery.Offline {
    /** For the service loader. */
    public BackupRecovery() {}

    @Override
    public SecretRecovery of(Path peerFolder) {
        SealingSecrets secrets = new SealingSecrets(peerFolder.resolve("pinion"), () -> "", () -> {});
        return (saved, recoverySecrets) -> plan(secrets, saved, recoverySecrets);
    }

    /** See {@link SecretRecovery#plan}. */
    static SecretRecovery.Plan plan(SealingSecrets own, Cursor<ClusterRecord> saved, String recoverySecrets) {
        WrappedSecrets wrapped =
                new WrappedSecrets(saved.filter(record -> record.table().equals(RecoverySecrets.TABLE))
                        .map(record -> Map.entry(record.key(), record.value())));
        List<SealingSecret> given = parse(recoverySecrets);
        if (!given.isEmpty() && wrapped.isEmpty()) {
            return new SecretRecovery.Plan(
                    "the recovery secret was not used, because these records list no sealing secret; if they have names,"
                            + " copy the former peer's file pinion/name-secrets to one stopped peer",
                    () -> {});
        }
        if (!given.isEmpty() && wrapped.open(given).isEmpty()) {
            throw refusal("does not belong to these records");
        }
        List<SealingSecret> opened =
                wrapped.open(Stream.concat(given.stream(), own.all().stream()).toList());
        int sealed = wrapped.listedExcept(opened).size();
        String warning =
                "this peer cannot open " + ReportTexts.count(sealed, "sealing secret") + " of these records, so"
                        + " the names, webhooks and settings that depend on that do not work here; repeat the import with "
                        + (given.isEmpty() ? "the recovery secret" : "the recovery secrets of all former peers")
                        + " in CLUSTER_RECOVERY_SECRET or --recovery-secret-file";
        return new SecretRecovery.Plan(sealed == 0 ? "" : warning, () -> own.store(opened));
    }

    private static List<SealingSecret> parse(String text) {
        return Pattern.compile("\\s+")
                .splitAsStream(text)
                .filter(word -> !word.isEmpty())
                .map(word -> SealingSecret.parse(word).orElseThrow(() -> refusal("is not 64 hexadecimal digits")))
                .toList();
    }

    private static ClusterException refusal(String fault) {
        return new ClusterException(
                ErrorCode.BAD_REQUEST,
                "the recovery secret " + fault + "; nothing was changed. Use what"
                        + " \"ipfs-cluster-ctl secrets recovery\" printed in the cluster that was backed up, which is not its cluster secret");
    }
}
