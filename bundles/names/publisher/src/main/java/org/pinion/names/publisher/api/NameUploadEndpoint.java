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
package org.pinion.names.publisher.api;

import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.pinion.api.common.pins.ContentAdds;
import org.pinion.common.upload.UploadParams;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.names.NameUpload;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionNotes;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.names.common.switching.VersionQuota;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.PartSource;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.MultipartReader;
import org.pinion.spi.part.Parts;

/**
 * Stores the files of a new version without pinning them. A pin of the caller's own would outlive the version, and {@code /add}
 * leaves content unpinned only for administrators.
 */
public final class NameUploadEndpoint implements EndpointProvider {

    private static final ApiSchema FILES = ApiSchema.OBJECT.field(
            "file",
            ApiSchema.arrayOf(ApiSchema.BINARY)
                    .describedAs("One directory with its entries, or one file, as for /add"));

    private final NameRequests requests;
    private final ContentAdds adds;
    private final VersionQuota quota;

    /** Serves nothing until it is registered. */
    public NameUploadEndpoint(NameRequests requests, VersionQuota quota, Parts parts) {
        this.requests = requests;
        adds = new ContentAdds(parts);
        this.quota = quota;
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<NameUploadEndpoint>> declarations() {
        return List.of(Endpoint.post(
                        "NameUpload",
                        "/names/{name}/content",
                        "Stores files for a version of a name, without pinning them")
                .tag(NameRequests.TAG)
                .permission(Permission.ADD)
                .callerScoped()
                .parameters(NameRequests.NAME)
                .parameters(NameRequests.POLICY)
                .parameters(VersionMetadata.PARAMETERS)
                .parameters(
                        Parameter.query("car", ApiSchema.BOOLEAN, "Import the file as a CAR archive"),
                        Parameter.query(
                                "format",
                                ApiSchema.choice("unixfs", UploadParams.INCREMENTAL),
                                "The format of the parts, as for /add"),
                        Parameter.query("user-allocations", ApiSchema.PEERS, "Preferred peers, separated by commas"))
                .request(new Payload("multipart/form-data", FILES))
                .response(Documents.lines(NameUpload.class))
                .jsonOf(NameUploadEndpoint::upload));
    }

    private List<NameUpload> upload(EndpointCall call) throws IOException {
        VersionHistory history = requests.writable(call);
        requests.checkLimits(call.exchange().caller(), history.name());
        VersionPolicy policy = requests.policyWithMetadata(call, history, "");
        LongConsumer limit = quota.budget(history, NameRequests.owner(call), policy, VersionNotes.NONE)
                .<LongConsumer>map(budget -> budget::check)
                .orElse(null);
        AddParams params = params(call, policy, history.live().isPresent());
        Exchange exchange = call.exchange();
        PartSource files = new PartSource(new MultipartReader(
                exchange.body(), exchange.request().header("content-type").orElse("")));

        AtomicReference<List<PeerId>> holders = new AtomicReference<>(List.of());
        try {
            files.begin();
            Cid root = adds.store(
                    new ContentAdds.Upload(exchange.caller(), files, params, line -> holders.set(line.allocations())),
                    limit);
            exchange.auditTarget(history.name() + " " + root);
            return List.of(new NameUpload(
                    history.name(), root, params.local() ? List.of() : Objects.requireNonNull(holders.get())));
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "the upload cannot be read: " + e.getMessage(), e);
        }
    }

    /** An update that names no holders stays on this peer, and those of the live version fetch only the blocks that they lack. */
    private static AddParams params(EndpointCall call, VersionPolicy policy, boolean isUpdate) {
        List<PeerId> preferred = Stream.of(call.text("user-allocations").split(",", -1))
                .filter(id -> !id.isEmpty())
                .map(PeerId::parse)
                .toList();
        return UploadParams.ofVersion(
                policy.pinOptions().userAllocations(preferred).build(),
                call.flag("car") ? "car" : call.text("format"),
                isUpdate && preferred.isEmpty());
    }
}
