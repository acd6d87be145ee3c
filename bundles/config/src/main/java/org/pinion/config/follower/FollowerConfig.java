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
package org.pinion.config.follower;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.RemoteConfigSource;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.schema.Schema;
import org.pinion.spi.config.internal.ByteSize;
import org.pinion.spi.config.internal.FollowerShare;

/**
 * Derives a follower's configuration from the template that the cluster's operator published. The template's
 * cluster-wide settings apply, but its machine-specific ones do not. A follower never writes to the pin set, and its
 * API is a unix socket in its folder.
 */
public final class FollowerConfig {

    private static final String CACHED_TEMPLATE = "template.json";
    private static final String SOCKET = "api-socket";
    private static final String CRDT = "consensus.crdt";
    private static final String EMBEDDED = "ipfs_connector.embedded";
    private static final double STORAGE_PER_SHARE = 1.25;

    private FollowerConfig() {}

    /**
     * Reads service.json or its source. If the source is unreachable, the cached copy is used.
     *
     * @param fetched whether the cached copy was fetched during this start, in which case it is not fetched again
     * @param notes receives a line if the source is unreachable
     * @param download returns the text of a source
     */
    public static ServiceFile.Raw template(
            Path folder, boolean fetched, List<String> notes, UnaryOperator<String> download) throws IOException {
        Path kept = PeerPaths.own(folder).resolve(CACHED_TEMPLATE);
        if (fetched && Files.exists(kept)) {
            Object source = ServiceFile.parse(folder.resolve(ServiceFile.FILE)).get("source");
            if (source != null) {
                return new ServiceFile.Raw(ServiceFile.parse(kept), source.toString());
            }
        }
        try {
            ServiceFile.Raw raw = ServiceFile.read(folder, download);
            String text = JsonTree.pretty(raw.json(), 2);
            if (raw.isFetched(folder)
                    && !(Files.exists(kept) && Files.readString(kept).equals(text))) {
                PrivateFiles.createFolder(PeerPaths.own(folder));
                PrivateFiles.writeAtomically(kept, text);
            }
            return raw;
        } catch (RemoteConfigSource.SourceUnavailableException e) {
            if (!Files.exists(kept)) {
                throw e;
            }
            notes.add(e.getMessage() + "; using the cached copy in " + kept);
            return new ServiceFile.Raw(ServiceFile.parse(kept), kept.toString());
        }
    }

    /**
     * Applies local.json and then the restrictions for followers. Keys of {@code cluster} are overridden one by one;
     * any other type is replaced as a whole.
     *
     * @throws IllegalArgumentException if the template does not use CRDT consensus, or local.json cannot be read
     */
    public static ServiceFile.Raw applyOverrides(
            ServiceFile.Raw template, Path folder, Map<String, String> environment, Schema schema) throws IOException {
        ConfigDocument document = ConfigDocument.copyOf(template.json());
        if (template.isFetched(folder) && document.section("cluster") != null) {
            ServiceFile.FEATURE_KEYS.forEach(key -> document.set("cluster", key, null));
        }
        if (template.isFetched(folder)) {
            dropDiskSettings(document);
        }
        Path local = folder.resolve(PeerPaths.FOLLOWER_OVERRIDES);
        if (Files.exists(local)) {
            ServiceFile.parse(local).forEach((type, value) -> {
                if (type.equals("cluster") && value instanceof Map<?, ?> keys) {
                    keys.forEach((key, own) -> document.set(type, String.valueOf(key), own));
                } else {
                    document.json().put(type, value);
                }
            });
        }
        Map<?, ?> crdt = document.section(CRDT);
        if (crdt == null) {
            throw new IllegalArgumentException(
                    template.origin() + ": " + CRDT + ": missing; only clusters with crdt can be followed");
        }
        document.only("consensus", "crdt", crdt);
        document.only("api", "restapi", Map.of("http_listen_multiaddress", "/unix" + folder.resolve(SOCKET)));
        document.json().remove("access");
        document.json().remove("observations");
        document.json().remove("source");
        fitStorageToShare(document, environment, schema);
        return new ServiceFile.Raw(document.json(), template.origin());
    }

    /** A template that was copied from a peer describes that peer's disks. */
    private static void dropDiskSettings(ConfigDocument document) {
        Map<?, ?> stores = document.section("datastore");
        if (stores != null) {
            for (Object name : List.copyOf(stores.keySet())) {
                if (stores.get(name) instanceof Map) {
                    document.set("datastore." + name, "disks", null);
                }
            }
        }
        Map<?, ?> node = document.section(EMBEDDED);
        if (node != null && "auto".equals(node.get("storage_max"))) {
            document.set(EMBEDDED, "storage_max", null);
        }
    }

    private static void fitStorageToShare(ConfigDocument document, Map<String, String> environment, Schema schema) {
        Map<?, ?> node = document.section(EMBEDDED);
        Map<?, ?> cluster = document.section("cluster");
        if (node == null || cluster == null || node.containsKey("storage_max")) {
            return;
        }
        String share = environment.getOrDefault("CLUSTER_FOLLOWERSHARE", String.valueOf(cluster.get("follower_share")));
        storageMax(share, schema).ifPresent(limit -> document.set(EMBEDDED, "storage_max", limit));
    }

    /**
     * Returns the storage_max that a share needs, or empty if the share is not a size or the default is enough. The
     * limit is 25% above the share, because a pin's size is known only after it was fetched, and released blocks stay
     * until garbage collection.
     */
    public static Optional<String> storageMax(String share, Schema schema) {
        if (!ByteSize.isOne(share)
                || !FollowerShare.parse(share).isInBytes()
                || schema.find(EMBEDDED).isEmpty()) {
            return Optional.empty();
        }
        long gigabytes = (long) Math.ceil(ByteSize.parse(share) * STORAGE_PER_SHARE / 1e9);
        String needed = gigabytes + "GB";
        long usual = ByteSize.parse(schema.get(EMBEDDED).defaults().text("storage_max"));
        return ByteSize.parse(needed) > usual ? Optional.of(needed) : Optional.empty();
    }

    /** Returns the message that explains why a follower's running configuration cannot be saved. */
    public static String saveRefusal(Path folder, @Nullable String origin) {
        return "a follower's configuration comes from " + origin + "; put the overrides for this machine in "
                + folder.resolve(PeerPaths.FOLLOWER_OVERRIDES);
    }
}
