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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.pinion.api.common.KuboApiException;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Multibase;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The node's IPNS keys, and the last record that each has published. The folder {@code keystore} has Kubo's layout, so its
 * files can be copied from and to a Kubo repository. Blocks on the disk. Thread-safe.
 */
final class NodeKeystore {
    /** The name of the node's identity key. */
    static final String SELF = "self";

    private static final Logger LOG = LoggerFactory.getLogger(KuboRpcApi.PID);
    private static final String PREFIX = "key_";
    /** In base32, with the prefix and the suffix of a draft, this fits into a file name of 255 bytes. */
    private static final int MAX_NAME_BYTES = 150;

    private final Path identity;
    private final Path keys;
    private final Path records;

    /** Takes the embedded node's folder, and does not touch it yet. */
    NodeKeystore(Path folder) {
        identity = folder.resolve("key");
        keys = folder.resolve("keystore");
        records = folder.resolve("names");
    }

    /** Returns all keys by name, with {@link #SELF} first. A damaged one is logged and left out, as in Kubo. */
    Map<String, PrivateKey> list() throws IOException {
        Map<String, PrivateKey> sorted = new TreeMap<>();
        if (Files.isDirectory(keys)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(keys, PREFIX + "*")) {
                for (Path file : files) {
                    try {
                        String encoded = file.getFileName().toString().substring(PREFIX.length());
                        String name = new String(Multibase.decode("b" + encoded), StandardCharsets.UTF_8);
                        sorted.put(name, PrivateKey.unmarshal(Files.readAllBytes(file)));
                    } catch (IOException | IllegalArgumentException e) {
                        LOG.warn("ignoring the key file {}: {}", file, e.getMessage());
                    }
                }
            }
        }
        Map<String, PrivateKey> all = new LinkedHashMap<>();
        find(SELF).ifPresent(key -> all.put(SELF, key));
        sorted.forEach(all::putIfAbsent);
        return all;
    }

    Optional<PrivateKey> find(String name) throws IOException {
        Path file = name.equals(SELF) ? identity : file(name);
        try {
            return Optional.of(PrivateKey.unmarshal(Files.readAllBytes(file)));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            throw new KuboApiException("the key file " + file + " is damaged: " + e.getMessage(), e);
        }
    }

    /** Finds a key by its name, or else by its IPNS name. */
    PrivateKey require(String nameOrId) throws IOException {
        Optional<PrivateKey> named = find(nameOrId);
        if (named.isPresent()) {
            return named.get();
        }
        PeerId id =
                IpnsNames.parse(nameOrId).orElseThrow(() -> new KuboApiException("no key by the given name was found"));
        return list().values().stream()
                .filter(key -> PeerId.of(key).equals(id))
                .findFirst()
                .orElseThrow(() -> new KuboApiException("no key by the given name or PeerID was found"));
    }

    /** Stores a key durably, readable only by its owner. An existing key is never replaced. */
    synchronized void add(String name, PrivateKey key) throws IOException {
        Path file = file(name);
        if (Files.exists(file)) {
            throw new KuboApiException("key with name '" + name + "' already exists");
        }
        DurableFiles.createDirectories(
                keys, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        DurableFiles.replacePrivately(file, out -> out.write(key.marshal()));
    }

    /** Deletes a key. Its last record stays, so that its sequence continues if it is imported again. */
    synchronized void remove(String name) throws IOException {
        Files.deleteIfExists(file(name));
        DurableFiles.sync(keys);
    }

    /** Whether any key has ever published a record. */
    boolean hasRecords() {
        return Files.isDirectory(records);
    }

    /** Returns the last record that this node published for a name, even if it has expired. */
    Optional<IpnsRecord> lastRecord(PeerId name) throws IOException {
        try {
            return Optional.of(IpnsRecord.verify(name, Files.readAllBytes(recordFile(name)), Instant.MIN));
        } catch (NoSuchFileException none) {
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            LOG.warn("ignoring {}: {}", recordFile(name), e.getMessage());
            return Optional.empty();
        }
    }

    /** One thread at a time for each name. */
    void saveRecord(IpnsRecord record) throws IOException {
        DurableFiles.createDirectories(records);
        DurableFiles.replace(recordFile(record.name()), out -> out.write(record.bytes()));
    }

    private Path recordFile(PeerId name) {
        return records.resolve(IpnsNames.text(name) + ".ipns-record");
    }

    private Path file(String name) {
        byte[] bytes = name.getBytes(StandardCharsets.UTF_8);
        if (bytes.length == 0 || bytes.length > MAX_NAME_BYTES) {
            throw new KuboApiException("a key name must have 1 to " + MAX_NAME_BYTES + " bytes, not " + bytes.length);
        }
        return keys.resolve(PREFIX + Multibase.encode('b', bytes).substring(1));
    }
}
