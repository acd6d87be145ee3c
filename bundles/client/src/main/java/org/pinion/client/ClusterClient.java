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
package org.pinion.client;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.pinion.client.http.TextUpload;
import org.pinion.client.upload.MultipartBody;
import org.pinion.common.http.wire.ClientConnection;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.spi.Alert;
import org.pinion.spi.ConnectGraph;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.RepoGc;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;

/**
 * The REST API as methods. Every method blocks; several threads may use one client, except that {@link #offsets} belongs
 * to the latest answer. Failures are {@link ApiException}, with code 0 when there was no usable answer.
 *
 * <p>Lists of any length come as {@link Cursor}s: a row is read from the connection when it is asked for, so a slow reader
 * slows the server down and memory stays constant. An error that the server tells at the end, in a trailer, is thrown
 * there. Closing a cursor early gives up its connection; closing the client ends every call that is under way on any
 * thread.
 */
public final class ClusterClient extends ClusterTopics implements AutoCloseable {
    private final HttpTransport http;

    /** A client that connects when it is used. */
    public ClusterClient(ClientSettings settings) {
        this.http = new HttpTransport(settings, null);
    }

    /** For Pinion's shell only: a client that calls the endpoints of the peer in whose process it runs. */
    public ClusterClient(ClientSettings settings, Supplier<ClientConnection> inProcess) {
        this.http = new HttpTransport(settings, inProcess);
    }

    /** Offsets of the times in the latest answer. */
    public Offsets offsets() {
        return http.offsets();
    }

    @Override
    public DocumentCalls documents() {
        return new DocumentCalls(http);
    }

    /** The calls that list pins and statuses with their sizes. They use this client's connections. */
    public SizeCalls sizes() {
        return new SizeCalls(http);
    }

    /** The calls that pin and unpin lists of CIDs. They use this client's connections. */
    public ListCalls lists() {
        return new ListCalls(http);
    }

    /** The calls that tell whether pins are stored, and wait for that. They use this client's connections. */
    public StorageCalls storage() {
        return new StorageCalls(this);
    }

    /** Replaces the content of named pins, and manages their versions. */
    public VersionCalls versions() {
        return new VersionCalls(http);
    }

    /** The calls that replace, merge or edit the options of existing pins. They use this client's connections. */
    public PinEditCalls pinEdits() {
        return new PinEditCalls(http);
    }

    /** The calls that list and read content. They use this client's connections. */
    public ContentCalls content() {
        return new ContentCalls(http);
    }

    /** The calls that search, sort and export the pin set. They use this client's connections. */
    public PinListingCalls listings() {
        return new PinListingCalls(http);
    }

    /** The peer that answers. */
    public PeerInfo id() {
        return http.one("GET", "/id", in -> in.read(PeerInfo.class));
    }

    /** Its version. */
    public String version() {
        return http.one("GET", "/version", in -> ApiRecords.field(in, "version"));
    }

    /**
     * Fails with code 501 unless the peer runs this release of Pinion or a later one. Call it before a request with a parameter that IPFS
     * Cluster would ignore.
     *
     * @param ability completes "this peer cannot" in the error
     */
    public void requirePinion(String ability) {
        http.release().requirePinion(ability);
    }

    /** A token for the user of this client, to be used in place of the password. */
    public String token() {
        return http.one("POST", "/token", in -> ApiRecords.field(in, "token"));
    }

    /** As {@link #token()}, with a lifetime of at least one second. A peer of IPFS Cluster ignores the lifetime. */
    public String token(Duration lifetime) {
        return http.one(
                "POST",
                "/token" + QueryString.EMPTY.with("expire-in", lifetime).encoded(),
                in -> ApiRecords.field(in, "token"));
    }

    /** All peers, as they answer; those that could not be reached come last, with an error. */
    public Cursor<PeerInfo> peers() {
        return http.stream("GET", "/peers", in -> in.read(PeerInfo.class));
    }

    /** All peers, as they come. */
    public void peers(Consumer<PeerInfo> each) {
        peers().forEach(each);
    }

    /** Lets a peer in. */
    public PeerInfo addPeer(PeerId peer) {
        byte[] body = ("{\"peer_id\":\"" + peer + "\"}").getBytes(StandardCharsets.UTF_8);
        return http.single("POST", "/peers", body, in -> in.read(PeerInfo.class));
    }

    /** Ends a peer's membership. */
    public void removePeer(PeerId peer) {
        http.none("DELETE", "/peers/" + peer);
    }

    /**
     * Ends a peer's membership and reports progress, as {@link PeerRemoval#start} does. The removal has succeeded when the
     * cursor ends without a failure. Peers of IPFS Cluster report nothing and drain nothing.
     */
    public Cursor<PeerRemoval.Progress> removePeer(PeerId peer, boolean force) {
        return removePeer(peer.toString(), force);
    }

    /** As {@link #removePeer(PeerId, boolean)}. A Pinion peer also takes a member's name; an unknown one gets status 400. */
    public Cursor<PeerRemoval.Progress> removePeer(String idOrName, boolean force) {
        return removePeer(idOrName, force, false);
    }

    /** The same with the choice of {@link PeerRemoval#start(PeerId, boolean, boolean)}. */
    public Cursor<PeerRemoval.Progress> removePeer(String idOrName, boolean force, boolean keepSecrets) {
        return http.stream(
                "DELETE",
                "/peers/" + encode(idOrName).replace("+", "%20") + "?progress=true&force=" + force
                        + (keepSecrets ? "&keep-secrets=true" : ""),
                in -> in.read(PeerRemoval.Progress.class));
    }

    /**
     * Goes on with the surviving Raft members when the majority is gone for good. Pinion only.
     *
     * @param force false changes nothing, and fails with status 400 and the names of the lost members
     */
    public CommandResult recoverPeers(boolean force) {
        return http.one("POST", "/peers/recover?force=" + force, in -> in.read(CommandResult.class));
    }

    /** What differs between the settings of the contacted peer and another's, and should not. Pinion only. */
    public List<SettingDifference> compareSettings(PeerId peer) {
        return http.stream("GET", "/config/diff/" + peer, in -> in.read(SettingDifference.class))
                .take(Integer.MAX_VALUE);
    }

    /**
     * The configuration to publish for followers of this cluster; it contains the cluster secret. Pinion only. Fails under Raft
     * and when everybody is trusted.
     */
    public FollowerTemplate followerTemplate() {
        return http.postDirect("/config/follower-template", in -> in.read(FollowerTemplate.class));
    }

    /**
     * Pins what a path leads to.
     *
     * @param path begins with {@code /ipfs/}, {@code /ipns/} or {@code /ipld/}
     */
    public Pin pin(String path, PinOptions options) {
        return http.one("POST", "/pins" + encodePath(path) + "?" + Queries.of(options), PinRecords::pin);
    }

    /** Pins a CID. The options replace those of an existing pin. */
    public Pin pin(Cid cid, PinOptions options) {
        return http.one("POST", "/pins/" + cid + "?" + Queries.of(options), PinRecords::pin);
    }

    /** Removes the pin of a CID, and returns it as it was. */
    public Pin unpin(Cid cid) {
        return http.one("DELETE", "/pins/" + cid, PinRecords::pin);
    }

    /** Removes the pin that a path leads to; it is returned as it was. */
    public Pin unpin(String path) {
        return http.one("DELETE", "/pins" + encodePath(path), PinRecords::pin);
    }

    /** A pin of the shared set. */
    public Pin allocation(Cid cid) {
        return http.one("GET", "/allocations/" + cid, PinRecords::pin);
    }

    /**
     * All pins of the shared set.
     *
     * @param filter comma list of types; empty or {@code all} for all
     */
    public Cursor<Pin> allocations(String filter) {
        return http.stream("GET", "/allocations?filter=" + encode(filter), PinRecords::pin);
    }

    /** As {@link #allocations(String)}, without the pins whose owners are all of one kind, such as {@code object}. */
    public Cursor<Pin> allocationsExcept(String filter, String ownerKind) {
        return http.stream(
                "GET", "/allocations?filter=" + encode(filter) + "&except-owner=" + encode(ownerKind), PinRecords::pin);
    }

    /** All pins, as they come; see {@link #allocations(String)}. */
    public void allocations(String filter, Consumer<Pin> each) {
        allocations(filter).forEach(each);
    }

    /** Pins that meet conditions, in the order of their CIDs. A peer of IPFS Cluster sends all pins. */
    public Cursor<Pin> allocations(PinQuery query) {
        return allocations(query, Page.ALL);
    }

    /** Pins that meet conditions and match a search. A peer that cannot search sends all pins, which are filtered here. */
    public Cursor<Pin> search(PinQuery query, SearchText text) {
        return http.stream("GET", "/allocations?" + Queries.of(query, text), PinRecords::pin)
                .filter(query::matches)
                .filter(text.matcher()::matches);
    }

    /** As {@link #search}, but only the pins that have fewer complete copies than they should. Pinion only. */
    public Cursor<Pin> underReplicated(PinQuery query, SearchText text) {
        return http.stream("GET", "/health/under-replicated?" + Queries.of(query, text), PinRecords::pin);
    }

    /**
     * Pins of the shared set that meet conditions, in the order of their CIDs. Pinion only.
     *
     * @param page {@link Page#ALL}, or a part
     */
    public Cursor<Pin> allocations(PinQuery query, Page page) {
        return http.stream("GET", "/allocations?" + Queries.of(query, page), PinRecords::pin);
    }

    /**
     * Pins or updates many items, in order, with one request: a result for each comes as soon as it is there. Pinion only.
     * Results have to be read: the server reads no more while many are not. Ending early ends the request; what was sent
     * may still be pinned.
     *
     * @param pins only their CIDs and options count; read and closed on a thread of {@code sender}. When it fails, the
     *     results end with an {@code UncheckedIOException}
     */
    public Cursor<BulkResult> pinAll(Cursor<Pin> pins, Executor sender) {
        return http.upload("/bulk/pin", new LineUpload<>(pins, LineUpload::pin), sender, ApiRecords::result);
    }

    /** Unpins many items; the rest is as with {@link #pinAll}. */
    public Cursor<BulkResult> unpinAll(Cursor<Cid> cids, Executor sender) {
        return http.upload("/bulk/unpin", new LineUpload<>(cids, LineUpload::cid), sender, ApiRecords::result);
    }

    /** The whole pin set as {@code state export} writes it, in pieces of whole lines. IPFS Cluster has that text at another route. */
    public Cursor<String> exportState() {
        try {
            return http.text("/state");
        } catch (ApiException e) {
            if (e.code() != 404 && e.code() != 405) {
                throw e;
            }
            return http.text("/allocations?filter=all");
        }
    }

    /** Imports saved pins, which are sent whole on the caller's thread. Read the cursor to its end; its last value is the result. Pinion only. */
    public Cursor<PinsetImport.Progress> importState(InputStream pins, PinsetImport.Wishes wishes) {
        String target =
                "/state?replace=" + wishes.replace() + "&partial=" + wishes.partial() + "&dry-run=" + wishes.dryRun();
        return http.upload(target, new TextUpload(pins), Runnable::run, in -> in.read(PinsetImport.Progress.class));
    }

    /**
     * Adds and updates cluster records from the lines of {@code GET /records/export}. Pinion only.
     *
     * @return the numbers of added, changed and unchanged records
     */
    public PinsetImport.Progress importRecords(InputStream records, boolean dryRun) {
        ImportedRecords counts = restoreRecords(records, dryRun);
        return new PinsetImport.Progress(
                counts.added(), counts.changed(), counts.unchanged(), 0, 0, counts.leftOut(), List.of(), false);
    }

    /** As {@link #importRecords}, with the counts of each table. */
    public ImportedRecords restoreRecords(InputStream records, boolean dryRun) {
        return restoreRecords(records, "", dryRun);
    }

    /**
     * As {@link #restoreRecords(InputStream, boolean)}, and opens the sealed keys among the records.
     *
     * @param recoverySecrets in hexadecimal, separated by spaces; empty for none
     */
    public ImportedRecords restoreRecords(InputStream records, String recoverySecrets, boolean dryRun) {
        if (!recoverySecrets.matches("[0-9a-fA-F ]*")) {
            throw new IllegalArgumentException("a recovery secret must be 64 hexadecimal digits");
        }
        try (Cursor<ImportedRecords> response = http.upload(
                "/records/import?dry-run=" + dryRun,
                new TextUpload(records, "X-Recovery-Secret", recoverySecrets),
                Runnable::run,
                in -> in.document(ImportedRecords.class))) {
            ImportedRecords counts = response.next();
            if (counts == null) {
                throw new ApiException(0, "the response to the import of records is empty");
            }
            return counts;
        }
    }

    /** Compacts the history that the peer stores. Pinion under CRDT only. */
    public HistoryReport compactState(boolean dryRun, boolean force) {
        return http.one(
                "POST", "/state/compact?dry-run=" + dryRun + "&force=" + force, in -> in.read(HistoryReport.class));
    }

    /**
     * What happens from now on, or from where an earlier stream ended. Pinion only. The time limit of the settings counts
     * for the head of the answer only.
     *
     * @param types which types; empty = all
     * @param after {@link EventStream#lastId} or {@link ClusterEvent#id}; empty = from now on
     */
    public EventStream events(Set<String> types, String after) {
        String list = String.join(",", new TreeSet<>(types));
        return http.events(
                "/events?" + (types.isEmpty() ? "" : "types=" + encode(list) + "&") + "after=" + encode(after), after);
    }

    /** Status of a CID. */
    public GlobalPinInfo status(Cid cid, boolean local) {
        return http.one("GET", "/pins/" + cid + "?local=" + local + "&offline=true", PinRecords::status);
    }

    /** Status of several CIDs. */
    public Cursor<GlobalPinInfo> statuses(List<Cid> cids, boolean local) {
        String list = cids.stream().map(Cid::toString).collect(Collectors.joining(","));
        // A peer takes an empty list for all pins.
        return cids.isEmpty()
                ? Cursor.empty()
                : http.stream("GET", "/pins?local=" + local + "&filter=&cids=" + list, PinRecords::status);
    }

    /** Status of several CIDs, as they come. */
    public void statuses(List<Cid> cids, boolean local, Consumer<GlobalPinInfo> each) {
        statuses(cids, local).forEach(each);
    }

    /** Status of all pins with one of the statuses in a comma list; empty = all. */
    public Cursor<GlobalPinInfo> statusAll(String filter, boolean local) {
        String query = "?local=" + local + "&filter=" + encode(filter) + "&cids=";
        return http.stream("GET", "/pins" + query, PinRecords::status);
    }

    /** Status of all pins, as they come; see {@link #statusAll(String, boolean)}. */
    public void statusAll(String filter, boolean local, Consumer<GlobalPinInfo> each) {
        statusAll(filter, local).forEach(each);
    }

    /** Status of those pins that meet conditions, in the order of their CIDs. A peer of IPFS Cluster sends all pins. */
    public Cursor<GlobalPinInfo> statusAll(PinQuery query, String filter, boolean local) {
        return statusAll(query, Page.ALL, filter, local);
    }

    /** Status of those pins that meet conditions, in the order of their CIDs; see {@link #statusAll(String, boolean)}. Pinion only. */
    public Cursor<GlobalPinInfo> statusAll(PinQuery query, Page page, String filter, boolean local) {
        String conditions = Queries.of(query, page);
        String target = "/pins?local=" + local + "&filter=" + encode(filter);
        return http.stream("GET", target + (conditions.isEmpty() ? "" : "&" + conditions), PinRecords::status);
    }

    /** Tries a CID again. */
    public GlobalPinInfo recover(Cid cid, boolean local) {
        return http.one("POST", "/pins/" + cid + "/recover?local=" + local, PinRecords::status);
    }

    /** Tries everything again that failed; tells what was queued. */
    public Cursor<GlobalPinInfo> recoverAll(boolean local) {
        return http.stream("POST", "/pins/recover?local=" + local, PinRecords::status);
    }

    /** Tries everything again that failed; what was queued is passed on. */
    public void recoverAll(boolean local, Consumer<GlobalPinInfo> each) {
        recoverAll(local).forEach(each);
    }

    /** Compares the status of a CID with the IPFS nodes; servers without that call are asked for the status alone. */
    public GlobalPinInfo sync(Cid cid, boolean local) {
        try {
            return http.one("POST", "/pins/" + cid + "/sync?local=" + local, PinRecords::status);
        } catch (ApiException e) {
            if (e.code() != 404 && e.code() != 405) {
                throw e;
            }
            return status(cid, local);
        }
    }

    /** Compares all statuses with the IPFS nodes, and tells what changed or is in error. */
    public Cursor<GlobalPinInfo> syncAll(boolean local) {
        try {
            return http.stream("POST", "/pins/sync?local=" + local, PinRecords::status);
        } catch (ApiException e) {
            if (e.code() != 400 && e.code() != 404 && e.code() != 405) {
                throw e;
            }
            return statusAll("cluster_error,pin_error,unpin_error,unexpectedly_unpinned", local);
        }
    }

    /** Names of metrics. */
    public List<String> metricNames() {
        return http.array("/monitor/metrics", ApiRecords::strings);
    }

    /** Valid metrics of a name. */
    public List<Metric> metrics(String name) {
        return http.stream("GET", "/monitor/metrics/" + encode(name).replace("+", "%20"), in -> in.read(Metric.class))
                .take(Integer.MAX_VALUE);
    }

    /** Alerts, newest first. */
    public List<Alert> alerts() {
        return http.stream("GET", "/health/alerts", ApiRecords::alert).take(Integer.MAX_VALUE);
    }

    /** What went over the cluster's network so far, by protocol. */
    public SortedMap<String, Bandwidth> bandwidth() {
        return http.one("GET", "/health/bandwidth", ApiRecords::bandwidth);
    }

    /** Whether the peer is ready, and what it lacks. Pinion only. */
    public Readiness readiness() {
        return http.one("GET", "/health/components", in -> in.read(Readiness.class));
    }

    /** Who leads and how every member stands. Pinion under raft only. */
    public QuorumState quorum() {
        return http.one("GET", "/health/raft", in -> in.read(QuorumState.class));
    }

    /** The present and the resolved problems of all peers. Pinion only. */
    public ClusterTroubles troubles() {
        return http.one("GET", "/health/cluster", in -> in.read(ClusterTroubles.class));
    }

    /** Who is connected to whom. */
    public ConnectGraph graph() {
        return http.one("GET", "/health/graph", in -> in.read(ConnectGraph.class));
    }

    /** Collects garbage on the IPFS nodes. */
    public List<RepoGc> collectGarbage(boolean local) {
        return http.one("POST", "/ipfs/gc?local=" + local, ApiRecords::collected);
    }

    /** Whether the peer is ready; false also when it cannot be reached. Peers of the reference are when they answer. */
    public boolean isReady() {
        try {
            http.none("GET", "/health/ready");
            return true;
        } catch (ApiException notReady) {
            return (notReady.code() == 404 || notReady.code() == 405) && isAlive();
        }
    }

    /** Whether the peer serves requests, ready or not. */
    public boolean isAlive() {
        try {
            http.none("GET", "/health");
            return true;
        } catch (ApiException away) {
            return false;
        }
    }

    /**
     * Adds files and folders: sent while the output is read. Of a {@link org.pinion.client.add.FileTree} of 4 MiB or more, only the blocks
     * that the cluster lacks are sent, and a broken upload is retried.
     *
     * @param source read on a thread of {@code sender}
     * @param output called on the caller's thread
     * @throws IOException if the source or the output fails
     */
    public void add(AddSource source, AddParams params, Executor sender, AddOutput output) throws IOException {
        http.add("/add?" + Queries.of(params), source, params, sender, output, PinRecords::added);
    }

    /**
     * Uploads files as {@link #add} does, to another endpoint that responds with lines of the same form.
     *
     * @param target as for {@link #request(String, String)}
     */
    public void upload(String target, AddSource source, Executor sender, AddOutput output) throws IOException {
        checkRequestLine("POST", target);
        http.add(target, MultipartBody.of(source), sender, output, PinRecords::added);
    }

    /** As {@link #upload(String, AddSource, Executor, AddOutput)}, to an endpoint that builds blocks by {@code params} and accepts {@code format=incremental}. */
    public void upload(String target, AddSource source, AddParams params, Executor sender, AddOutput output)
            throws IOException {
        checkRequestLine("POST", target);
        http.add(target, source, params, sender, output, PinRecords::added);
    }

    /**
     * Sends a request without a body to an endpoint that has no method here, such as one of a third-party bundle.
     *
     * @param method the HTTP method in upper case
     * @param target the path and query, percent-encoded, beginning with a slash
     * @return the response body, which the caller closes. Reading throws {@link ApiException} if the connection breaks or
     *     the server reports a failure at the end of the stream
     * @throws IllegalArgumentException if the method or the target contains a character that a request line cannot have
     */
    public InputStream request(String method, String target) {
        checkRequestLine(method, target);
        return http.body(method, target, null);
    }

    /** As {@link #request(String, String)}, with a small body such as a JSON document. */
    public InputStream request(String method, String target, byte[] body) {
        checkRequestLine(method, target);
        return http.body(method, target, body);
    }

    static void checkRequestLine(String method, String target) {
        if (!method.matches("[A-Z]+") || !target.matches("/[!-~]*")) {
            throw new IllegalArgumentException("not a method and a percent-encoded path: " + method + " " + target);
        }
    }

    /** Closes all connections: calls that are under way on other threads fail. */
    @Override
    public void close() {
        http.close();
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Every segment by itself: slashes stay. */
    static String encodePath(String path) {
        return encode(path).replace("+", "%20").replace("%2F", "/");
    }
}
