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
package org.pinion.config;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.config.ByteSize;
import org.pinion.spi.config.FollowerShare;

/**
 * What a follower makes of the configuration that others made for it: what they say of the cluster counts, what they say of
 * this machine does not. It writes nothing, and its API is a socket in its folder.
 */
final class Follower {
    /** What its owner says of this machine, in the form of service.json; wins over the template. */
    static final String LOCAL = "local.json";

    private static final String KEPT = "template.json";
    private static final String SOCKET = "api-socket";
    private static final String CRDT = "consensus.crdt";
    private static final String EMBEDDED = "ipfs_connector.embedded";
    private static final double STORAGE_PER_SHARE = 1.25;

    private Follower() {}

    /**
     * What service.json says or names. While its source is away, what that said the last time counts.
     *
     * @param fetched whether what it said the last time is of this start: then it is not asked again
     * @param notes gets a line when the source is away
     */
    static ServiceFile.Raw template(Path folder, boolean fetched, List<String> notes) throws IOException {
        Path kept = Selection.own(folder).resolve(KEPT);
        if (fetched && Files.exists(kept)) {
            Object source = ServiceFile.parse(folder.resolve(ServiceFile.FILE)).get("source");
            if (source != null) {
                return new ServiceFile.Raw(ServiceFile.parse(kept), source.toString());
            }
        }
        try {
            ServiceFile.Raw raw = ServiceFile.read(folder);
            String text = Json.pretty(raw.json(), 2);
            if (raw.isFetched(folder)
                    && !(Files.exists(kept) && Files.readString(kept).equals(text))) {
                Disk.makeFolder(Selection.own(folder));
                Disk.writeSecret(kept, text);
            }
            return raw;
        } catch (WebSource.SourceAwayException e) {
            if (!Files.exists(kept)) {
                throw e;
            }
            notes.add(e.getMessage() + "; going on with what it said before, which is in " + kept);
            return new ServiceFile.Raw(ServiceFile.parse(kept), kept.toString());
        }
    }

    /**
     * Applies {@value #LOCAL}: keys of {@code cluster} one by one, components of another type all together. Then the rules.
     *
     * @throws IllegalArgumentException if there is no CRDT to follow, or the local file cannot be read
     */
    static ServiceFile.Raw rules(ServiceFile.Raw template, Path folder, Map<String, String> environment)
            throws IOException {
        Document document = Document.copyOf(template.json());
        Path local = folder.resolve(LOCAL);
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
        document.json().remove("observations");
        document.json().remove("source");
        fitStorageToShare(document, environment);
        return new ServiceFile.Raw(document.json(), template.origin());
    }

    private static void fitStorageToShare(Document document, Map<String, String> environment) {
        Map<?, ?> node = document.section(EMBEDDED);
        Map<?, ?> cluster = document.section("cluster");
        if (node == null || cluster == null || node.containsKey("storage_max")) {
            return;
        }
        String share = environment.getOrDefault("CLUSTER_FOLLOWERSHARE", String.valueOf(cluster.get("follower_share")));
        storageMax(share).ifPresent(limit -> document.set(EMBEDDED, "storage_max", limit));
    }

    /**
     * The storage_max that a share needs; empty if the share is no size, or the default is enough. It is a quarter more than
     * the share, because a pin's size is known only after it was fetched, and released blocks stay until a garbage collection.
     */
    static Optional<String> storageMax(String share) {
        if (!ByteSize.isOne(share) || !FollowerShare.parse(share).isInBytes()) {
            return Optional.empty();
        }
        long gigabytes = (long) Math.ceil(ByteSize.parse(share) * STORAGE_PER_SHARE / 1e9);
        String needed = gigabytes + "GB";
        long usual = ByteSize.parse(Schema.get(EMBEDDED).defaults().text("storage_max"));
        return ByteSize.parse(needed) > usual ? Optional.of(needed) : Optional.empty();
    }

    /** What no variable of the environment changes. */
    static void force(Loaded loaded) {
        loaded.values("cluster").set("follower_mode", true);
        loaded.values("observations.metrics").set("enable_stats", false);
        loaded.values("observations.tracing").set("enable_tracing", false);
    }

    /** Why the running configuration cannot be saved. */
    static String unsaved(Path folder, @Nullable String origin) {
        return "a follower's configuration is that of " + origin + "; what is to differ on this machine stands in "
                + folder.resolve(LOCAL);
    }
}
