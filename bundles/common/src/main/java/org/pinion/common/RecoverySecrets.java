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
package org.pinion.common;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Map;

/** How the commands that export and import cluster records deal with the recovery secret. Any thread. */
public final class RecoverySecrets {
    /** The table with the sealing secrets, which the recovery secret opens. */
    public static final String TABLE = "sealing-secrets";

    /** The header of {@code POST /records/import} that has the recovery secrets, separated by spaces. */
    public static final String HEADER = "X-Recovery-Secret";

    /** What an export says if it contains {@link #TABLE}. */
    public static final String REMINDER = "the records contain sealed keys; to restore them on new machines, keep the"
            + " output of \"ipfs-cluster-ctl secrets recovery\" apart from this export";

    /** The environment variable with the recovery secrets. */
    public static final String VARIABLE = "CLUSTER_RECOVERY_SECRET";

    private static final int MAX_FILE_BYTES = 4096;

    private RecoverySecrets() {}

    /**
     * Reads the recovery secrets from a file, or else from {@code CLUSTER_RECOVERY_SECRET}. Blocks on the file.
     *
     * @param file the empty text for none
     * @return the secrets, separated by spaces; empty if there is no file and the variable is empty
     * @throws IllegalArgumentException if the file cannot be read, or a secret is malformed; the message does not repeat it
     */
    public static String read(String file, Map<String, String> environment) {
        String text = (file.isEmpty() ? environment.getOrDefault(VARIABLE, "") : content(file))
                .strip()
                .replaceAll("\\s+", " ");
        if (!(file.isEmpty() && text.isEmpty()) && !text.matches("[0-9a-fA-F]{64}( [0-9a-fA-F]{64})*")) {
            throw new IllegalArgumentException(
                    (file.isEmpty() ? VARIABLE : file) + " must have the 64 hexadecimal digits"
                            + " that \"ipfs-cluster-ctl secrets recovery\" printed; nothing was changed");
        }
        return text;
    }

    private static String content(String file) {
        try (InputStream in = InputFiles.open(Path.of(file))) {
            return new String(in.readNBytes(MAX_FILE_BYTES), StandardCharsets.ISO_8859_1);
        } catch (IOException e) {
            // The secret itself may have been given in place of the file's name.
            throw new IllegalArgumentException(Redaction.redact(file) + " is not a readable file; nothing was changed");
        }
    }
}
