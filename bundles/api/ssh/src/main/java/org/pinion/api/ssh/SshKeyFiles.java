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
package org.pinion.api.ssh;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.util.regex.Pattern;
import org.apache.sshd.common.config.keys.AuthorizedKeyEntry;
import org.apache.sshd.common.config.keys.KeyUtils;
import org.apache.sshd.common.config.keys.PublicKeyEntryResolver;
import org.apache.sshd.common.config.keys.writer.openssh.OpenSSHKeyPairResourceWriter;
import org.apache.sshd.common.keyprovider.KeyPairProvider;
import org.apache.sshd.common.util.security.SecurityUtils;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The host key and the users' public keys in the peer's folder {@code ssh}, in the formats of OpenSSH. Any thread; blocks on the disk. */
final class SshKeyFiles {
    private static final Logger LOG = LoggerFactory.getLogger(SshConsole.PID);
    /** A user's name is a file name, so it must not lead out of the folder. */
    private static final Pattern USER = Pattern.compile("\\w[\\w.@-]{0,63}");

    private static final int ED25519_BITS = 256;

    private final Path hostKey;
    private final Path users;

    SshKeyFiles(Path folder) throws IOException {
        hostKey = folder.resolve("host_key");
        users = folder.resolve("authorized_keys");
        DurableFiles.createDirectories(
                users, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }

    /** Creates a missing key. A damaged one is never replaced, because clients have pinned it. */
    KeyPair hostKey() throws IOException {
        try {
            if (Files.notExists(hostKey)) {
                ByteArrayOutputStream text = new ByteArrayOutputStream();
                OpenSSHKeyPairResourceWriter.INSTANCE.writePrivateKey(
                        KeyUtils.generateKeyPair(KeyPairProvider.SSH_ED25519, ED25519_BITS), "pinion", null, text);
                DurableFiles.replacePrivately(hostKey, text::writeTo);
            }
            try (InputStream in = Files.newInputStream(hostKey)) {
                Iterable<KeyPair> found = SecurityUtils.loadKeyPairIdentities(null, hostKey::toString, in, null);
                if (found == null) {
                    throw new IOException("it is not a private key");
                }
                return found.iterator().next();
            }
        } catch (IOException | GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    "cannot use the SSH host key " + hostKey + ": " + e.getMessage()
                            + "; restore the file, or delete it to get a new key",
                    e);
        }
    }

    /** Reads the user's file for each login, so that a change applies at once. */
    boolean authorizes(String user, PublicKey key) {
        if (!USER.matcher(user).matches() || !Files.isRegularFile(users.resolve(user))) {
            return false;
        }
        Path file = users.resolve(user);
        try {
            return Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                    .anyMatch(line -> matches(file, line, key));
        } catch (IOException e) {
            LOG.warn("cannot read the SSH keys in {}: {}", file, e.toString());
            return false;
        }
    }

    private static boolean matches(Path file, String line, PublicKey key) {
        try {
            AuthorizedKeyEntry entry = AuthorizedKeyEntry.parseAuthorizedKeyEntry(line);
            if (entry == null
                    || !KeyUtils.compareKeys(key, entry.resolvePublicKey(null, PublicKeyEntryResolver.FAILING))) {
                return false;
            }
            if (entry.getLoginOptions().isEmpty()) {
                return true;
            }
            LOG.warn(
                    "a key in {} is refused, because its options {} cannot be enforced",
                    file,
                    entry.getLoginOptions().keySet());
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            // The library's message quotes the line, which may be part of a private key.
            LOG.warn("a line of {} is ignored, because it is not an OpenSSH public key", file);
        }
        return false;
    }
}
