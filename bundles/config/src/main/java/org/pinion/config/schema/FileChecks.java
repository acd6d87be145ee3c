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
package org.pinion.config.schema;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pinion.common.text.TextFile;

/** Checks the files that a section names, so that its component can open them later. */
final class FileChecks {
    private static final int MAX_BYTES = 1 << 20;

    private FileChecks() {}

    /** Both files must exist and have the right PEM markers. The component checks whether the key fits the certificate. */
    static void tls(String certificate, String key, SettingValues values, Path folder, Section.Violations out) {
        if (values.text(certificate).isEmpty() && values.text(key).isEmpty()) {
            return;
        }
        checkPem(certificate, "-----BEGIN CERTIFICATE-----", "a certificate", values, folder, out);
        checkPem(key, "PRIVATE KEY-----", "a private key", values, folder, out);
    }

    private static void checkPem(
            String path, String mark, String content, SettingValues values, Path folder, Section.Violations out) {
        Path file = folder.resolve(values.text(path));
        if (values.text(path).isEmpty()) {
            out.add(path, "given together with the other one", "error loading TLS certificate/key: no " + path);
        } else if (!Files.isRegularFile(file) || !Files.isReadable(file)) {
            out.add(
                    path,
                    "a readable PEM file",
                    "error loading TLS certificate/key: open " + file + ": no such file or directory");
        } else if (!has(file, mark)) {
            out.add(path, "a PEM file with " + content, "error loading TLS certificate/key: none in " + file);
        }
    }

    private static boolean has(Path file, String wanted) {
        try {
            return Files.size(file) <= MAX_BYTES
                    && TextFile.decodeLeniently(Files.readAllBytes(file)).contains(wanted);
        } catch (IOException e) {
            return false;
        }
    }

    /** The file must be writable, or its folder if it does not exist. */
    static void writable(String path, SettingValues values, Path folder, Section.Violations out) {
        if (values.text(path).isEmpty()) {
            return;
        }
        Path file = folder.resolve(values.text(path));
        Path parent = file.toAbsolutePath().getParent();
        if (Files.isDirectory(file)) {
            out.add(path, "a file", "open " + file + ": is a directory");
        } else if (parent == null || !Files.isDirectory(parent)) {
            out.add(path, "a file in a folder that exists", "open " + file + ": no such file or directory");
        } else if (!Files.isWritable(Files.exists(file) ? file : parent)) {
            out.add(path, "a file that the peer can write", "open " + file + ": permission denied");
        }
    }
}
