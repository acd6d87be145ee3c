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
package org.pinion.client.catalogue.importing;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.client.ApiException;
import org.pinion.client.ExternalApi;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.car.CarReader;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PinOptions;

/**
 * A running Kubo node, read through its RPC API. Every request is offline, so Kubo fetches nothing. Blocks stream through
 * this process as CAR archives; the receiving peer verifies each against its CID and checks that the DAG is complete.
 *
 * @spec https://docs.ipfs.tech/reference/kubo/rpc/ Kubo RPC API
 */
public final class KuboSource extends ImportSource {
    private static final String MFS_NAME = "mfs";
    private static final Pattern MISSING_BLOCK = Pattern.compile("ipld: could not find (\\w+)");
    private static final int MAX_JSON_BYTES = 1 << 20;
    private static final int MAX_DIRECTORY_ENTRIES = 100_000;
    /** More than the header of a CAR with one root takes. */
    private static final int CAR_HEAD_BYTES = 1024;

    private final String address;
    private final SourceRequests requests;
    private final ImportContext context;

    /**
     * Creates a source that connects when it is used.
     *
     * @param access its token is an {@code AuthSecret} of Kubo's {@code API.Authorizations}
     * @throws IllegalArgumentException if the address or the token is malformed
     */
    public KuboSource(SourceAccess access, ImportContext context) {
        this.address = access.address();
        this.requests = new SourceRequests(access.withoutSuffix("/api/v0"), authorization(access.token()), context);
        this.context = context;
    }

    /** A secret is {@code bearer:TOKEN}, {@code basic:USER:PASSWORD}, {@code basic:BASE64} or a bare token. */
    private static String authorization(String secret) {
        if (secret.startsWith("basic:")) {
            String pair = secret.substring("basic:".length());
            byte[] bytes = pair.getBytes(StandardCharsets.UTF_8);
            return "Basic " + (pair.contains(":") ? Base64.getEncoder().encodeToString(bytes) : pair);
        }
        return secret.isEmpty() ? "" : "Bearer " + secret.replaceFirst("^bearer:", "");
    }

    @Override
    void list(Listing listing) throws IOException {
        listPins("recursive", SourcePin.Kind.RECURSIVE, listing);
        // Before the direct pins, so that a direct pin of the same CID does not stand in for the whole tree.
        listMfsRoot(listing);
        listPins("direct", SourcePin.Kind.DIRECT, listing);
    }

    /**
     * Why the node may be in a private IPFS network; empty if it is not. Kubo's API does not tell, so this looks for the key if the
     * repository is on this machine, and otherwise for the public bootstrap peers, which such a node cannot use.
     */
    public Optional<String> signOfPrivateNetwork() throws IOException {
        Object config;
        try {
            config = document("config/show");
        } catch (SourceRefusal refusal) {
            boolean isNotKubo = refusal.status() == 404 || refusal.status() == 501;
            return isNotKubo ? Optional.empty() : Optional.of("config/show failed: " + refusal.getMessage());
        }

        Optional<Path> repository = localRepository(JsonRows.text(JsonRows.field(config, "Identity"), "PeerID"));
        if (repository.isPresent()) {
            return repository
                    .map(folder -> folder.resolve("swarm.key"))
                    .filter(Files::exists)
                    .map(key -> "it has " + key);
        }
        boolean isPublic =
                !JsonRows.text(JsonRows.field(config, "AutoConf"), "Enabled").equals("false")
                        && JsonRows.items(config, "Bootstrap").stream()
                                .map(String::valueOf)
                                .anyMatch(peer -> peer.equals("auto") || peer.contains("bootstrap.libp2p.io"));
        return isPublic ? Optional.empty() : Optional.of("it does not use the public bootstrap peers");
    }

    private Optional<Path> localRepository(String peerId) {
        try {
            String named = JsonRows.text(JsonRows.field(document("diag/sys"), "environment"), "IPFS_PATH");
            Path folder = named.isEmpty() ? Path.of(System.getProperty("user.home"), ".ipfs") : Path.of(named);
            return JsonRows.first(Files.newInputStream(folder.resolve("config")), MAX_JSON_BYTES)
                    .filter(config -> JsonRows.text(config, "Identity.PeerID").equals(peerId))
                    .map(config -> folder);
        } catch (IOException | InvalidPathException elsewhere) {
            return Optional.empty();
        }
    }

    private Object document(String command) throws IOException {
        List<Object> rows = new ArrayList<>(List.of(Map.of()));
        readRows(command + "?encoding=json", row -> rows.set(0, row));
        return rows.get(0);
    }

    private void listPins(String type, SourcePin.Kind kind, Listing listing) throws IOException {
        readRows("pin/ls?stream=true&names=true&type=" + type, row -> {
            String cid = JsonRows.text(row, "Cid");
            String name = JsonRows.text(row, "Name");
            if (cid.isEmpty()) {
                throw new IOException("it is not a list of pins; is this Kubo's RPC API?");
            }
            try {
                listing.pin(new SourcePin(Cid.parse(cid), kind, name));
            } catch (IllegalArgumentException e) {
                listing.malformed(cid, name, "not a CID: " + e.getMessage());
            }
        });
    }

    private void listMfsRoot(Listing listing) throws IOException {
        try {
            readRows("files/stat?arg=/", root -> {
                if (!JsonRows.text(root, "Blocks").equals("0")) {
                    listing.pin(new SourcePin(cid(root), SourcePin.Kind.MFS, MFS_NAME));
                }
            });
        } catch (SourceRefusal refusal) {
            if (refusal.status() == 501) {
                // It listens on Kubo's port by default, so the user may have reached the wrong node.
                context.notice(address + " has no MFS, so it is probably the embedded node of a peer and not Kubo");
            } else {
                listing.incomplete("the MFS root cannot be read: " + refusal.getMessage());
            }
        }
    }

    @Override
    void create(SourcePin pin, PinOptions options, TargetCluster cluster) throws IOException {
        if (pin.kind() != SourcePin.Kind.DIRECT) {
            upload(pin, cluster, car -> cluster.add(car, options));
            return;
        }
        List<PeerId> holders;
        try {
            // IPFS Cluster pins every add recursively, so the block is stored first where that is allowed.
            holders = upload(pin, cluster, car -> cluster.store(car, options, false));
        } catch (ApiException e) {
            if (e.code() != 403) {
                throw e;
            }
            upload(pin, cluster, car -> cluster.add(car, options));
            return;
        }
        cluster.pin(pin.cid(), options.toBuilder().userAllocations(holders).build());
    }

    @Override
    void supply(SourcePin pin, TargetCluster.Holders holders, TargetCluster cluster) throws IOException {
        upload(pin, cluster, car -> cluster.store(car, holders.placement(), holders.onlyContacted()));
    }

    /** MFS often refers to content that was never fetched; one such entry must not cost all the others. */
    @Override
    List<SourcePin> parts(SourcePin pin) throws IOException {
        List<SourcePin> entries = new ArrayList<>();
        if (pin.kind() != SourcePin.Kind.MFS || !isDirectory(pin.cid())) {
            return entries;
        }
        readRows("ls?stream=true&size=false&resolve-type=false&arg=" + pin.cid(), row -> {
            for (Object directory : JsonRows.items(row, "Objects")) {
                for (Object link : JsonRows.items(directory, "Links")) {
                    entries.add(new SourcePin(cid(link), pin.kind(), pin.name() + "/" + JsonRows.text(link, "Name")));
                }
            }
            if (entries.size() > MAX_DIRECTORY_ENTRIES) {
                throw new IOException("the directory has more than " + MAX_DIRECTORY_ENTRIES + " entries");
            }
        });
        return entries;
    }

    private boolean isDirectory(Cid cid) throws IOException {
        List<String> types = new ArrayList<>();
        readRows("files/stat?arg=/ipfs/" + cid, row -> types.add(JsonRows.text(row, "Type")));
        return types.contains("directory");
    }

    private static Cid cid(Object entry) throws IOException {
        try {
            return Cid.parse(JsonRows.text(entry, "Hash"));
        } catch (IllegalArgumentException e) {
            throw new IOException("an entry has no valid CID", e);
        }
    }

    private interface RowReader {
        void read(Object row) throws IOException;
    }

    private void readRows(String command, RowReader reader) throws IOException {
        try (JsonRows rows = new JsonRows(call(command), false, MAX_JSON_BYTES, () -> {})) {
            while (rows.next()) {
                reader.read(rows.row());
            }
        } catch (SourceRefusal refusal) {
            throw refusal;
        } catch (IOException e) {
            throw unusable(command, e);
        }
    }

    private interface CarUpload {
        List<PeerId> send(InputStream car) throws IOException;
    }

    /** Streams a pin's blocks to the cluster; a broken transfer is repeated once. Returns the peers that stored them. */
    private List<PeerId> upload(SourcePin pin, TargetCluster cluster, CarUpload upload) throws IOException {
        boolean direct = pin.kind() == SourcePin.Kind.DIRECT;
        String command = (direct ? "block/get?arg=" : "dag/export?arg=") + pin.cid();
        for (int attempt = 1; ; attempt++) {
            try {
                return cluster.retrying(() -> {
                    try (InputStream body = call(command)) {
                        return upload.send(direct ? singleBlockCar(pin.cid(), body) : checkedCar(pin.cid(), body));
                    }
                });
            } catch (SourceRefusal refusal) {
                Matcher missing = MISSING_BLOCK.matcher(String.valueOf(refusal.getMessage()));
                throw missing.find()
                        ? new SourceRefusal(
                                refusal.status(), "incomplete at the source, which lacks block " + missing.group(1))
                        : refusal;
            } catch (IOException e) {
                if (attempt > 1) {
                    throw unusable(command, e);
                }
            }
        }
    }

    private static InputStream singleBlockCar(Cid cid, InputStream block) throws IOException {
        ByteArrayOutputStream car = new ByteArrayOutputStream();
        try (CarWriter writer = new CarWriter(car, List.of(cid))) {
            writer.write(new Block(cid, block.readNBytes(CarReader.MAX_SECTION_BYTES)));
        }
        return new ByteArrayInputStream(car.toByteArray());
    }

    /** The peer pins the root that the archive names, so that must be the requested one. */
    private static InputStream checkedCar(Cid root, InputStream car) throws IOException {
        byte[] head = car.readNBytes(CAR_HEAD_BYTES);
        try (CarReader reader = new CarReader(new ByteArrayInputStream(head))) {
            if (!reader.roots().equals(List.of(root))) {
                throw new IOException("the archive has the roots " + reader.roots());
            }
        }
        return new SequenceInputStream(new ByteArrayInputStream(head), car);
    }

    private IOException unusable(String command, IOException e) {
        return new IOException(
                command.replaceFirst("\\?.*", "") + " at " + address + " failed: " + requests.reason(e), e);
    }

    /** The body of a command's response, which fails at its end if Kubo reports an error in the trailer. */
    private InputStream call(String command) throws IOException {
        ExternalApi.Response response = requests.send("POST", "/api/v0/" + command + "&offline=true");
        return new FilterInputStream(response) {
            @Override
            public int read() throws IOException {
                return checked(super.read());
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                return checked(super.read(target, offset, length));
            }

            private int checked(int result) throws SourceRefusal {
                String error = result < 0 ? response.trailer("x-stream-error") : "";
                if (!error.isEmpty()) {
                    throw new SourceRefusal(500, address + " reported: " + requests.redact(error));
                }
                return result;
            }
        };
    }

    @Override
    public void close() {
        requests.close();
    }
}
