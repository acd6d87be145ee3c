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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Looks at the files that the section of an API names, so that the API can open them later. */
final class ApiFileChecks {
    private static final int MAX_BYTES = 1 << 20;

    private ApiFileChecks() {}

    /** Both files are there, and look like what they have to be; the API tells whether they fit together. */
    static void checkTls(SettingValues values, Path folder, Section.Complaints out) {
        if (values.text("ssl_cert_file").isEmpty()
                && values.text("ssl_key_file").isEmpty()) {
            return;
        }
        checkPem("ssl_cert_file", "-----BEGIN CERTIFICATE-----", "a certificate", values, folder, out);
        checkPem("ssl_key_file", "PRIVATE KEY-----", "a private key", values, folder, out);
    }

    private static void checkPem(
            String path, String mark, String content, SettingValues values, Path folder, Section.Complaints out) {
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
            // marks of other encodings are zeros between the letters here
            String text = Files.size(file) > MAX_BYTES ? "" : Files.readString(file, StandardCharsets.ISO_8859_1);
            return text.replace("\0", "").contains(wanted);
        } catch (IOException e) {
            return false;
        }
    }

    /** The file can be written, or made. */
    static void checkLog(String path, SettingValues values, Path folder, Section.Complaints out) {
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
