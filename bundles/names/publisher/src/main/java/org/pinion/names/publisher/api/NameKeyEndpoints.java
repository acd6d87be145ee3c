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
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.multiformats.KeyFormat;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.names.ExportedNameKey;
import org.pinion.json.model.names.ImportedNameKey;
import org.pinion.json.model.names.NameKeyFile;
import org.pinion.names.common.store.NameKey;
import org.pinion.names.publisher.publishing.NamePublisher;
import org.pinion.spi.ClusterException;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.names.IpnsRouting;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Imports, exports and deletes the private keys of names, in Kubo's formats. All of that is for administrators. */
public final class NameKeyEndpoints implements EndpointProvider {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final Duration LOOKUP_TIMEOUT = Duration.ofSeconds(20);

    /** Leaves room for later sequences below 2^63. */
    private static final long MAX_SEQUENCE = 1L << 62;

    private final NameRequests requests;
    private final NamePublisher publisher;
    private final Part<IpnsRouting> routing;

    /** Serves nothing until it is registered. */
    public NameKeyEndpoints(NameRequests requests, NamePublisher publisher, Parts parts) {
        this.requests = requests;
        this.publisher = publisher;
        routing = parts.of(IpnsRouting.class);
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<NameKeyEndpoints>> declarations() {
        return List.of(
                Endpoint.post("NameKeyImport", "/names/{name}/key", "Makes a private key the primary key of a name")
                        .tag(NameRequests.TAG)
                        .sensitive()
                        .parameters(
                                NameRequests.NAME,
                                Parameter.query(
                                        "sequence",
                                        ApiSchema.INTEGER.with("minimum", 0),
                                        "The last sequence that the key signed, in case the network does not have its record"))
                        .request(Payload.json(Documents.schema(NameKeyFile.class)))
                        .response(Documents.json(ImportedNameKey.class))
                        .jsonOf(NameKeyEndpoints::importKey),
                Endpoint.post("NameKeyExport", "/names/{name}/key/export", "Returns the private key of a name")
                        .tag(NameRequests.TAG)
                        .sensitive()
                        .parameters(
                                NameRequests.NAME,
                                Parameter.query(
                                        "format",
                                        ApiSchema.STRING.with("default", KeyFormat.LIBP2P_PROTOBUF.text()),
                                        "One of Kubo's key formats"))
                        .response(Documents.json(ExportedNameKey.class))
                        .jsonOf(NameKeyEndpoints::exportKey),
                Endpoint.delete(
                                "NameKeyDelete",
                                "/names/{name}/key",
                                "Deletes the key of a removed site; its IPNS name is lost for good")
                        .tag(NameRequests.TAG)
                        .parameters(NameRequests.NAME)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("names rm-key", "name")
                                .example("{} blog", "gives up the address of blog")
                                .shownAs("{message}"))
                        .jsonOf(NameKeyEndpoints::deleteKeys));
    }

    private ImportedNameKey importKey(EndpointCall call) throws IOException {
        String name = requests.writable(call).name();
        if (!(call.body().get("key") instanceof String text)) {
            throw new IllegalArgumentException("the body needs the field key, with the key file in base64");
        }
        PrivateKey key;
        try {
            byte[] file = Base64.getDecoder().decode(text);
            key = KeyFormat.detect(file).decode(file);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "that is not a private key as \"ipfs key export\" writes it: " + e.getMessage(), e);
        }
        long published = publishedSequence(PeerId.of(key));
        long sequence = published < 0 ? published : Math.max(published, call.integer("sequence"));
        if (sequence < 0 || sequence > MAX_SEQUENCE) {
            throw new IllegalArgumentException("the key has signed the sequence " + Long.toUnsignedString(sequence)
                    + "; the limit is " + MAX_SEQUENCE + ", so use a new key");
        }
        NameKey imported = publisher.importKey(name, key, sequence);
        return new ImportedNameKey(
                name, imported.path(), requests.store().get(name).lastSequence());
    }

    /** The cluster's sequences follow the clock and exceed Kubo's counter, so a failed lookup does no harm. */
    private long publishedSequence(PeerId ipnsName) {
        try {
            return Waits.awaitOrCancel(routing.get().lookUp(ipnsName), LOOKUP_TIMEOUT, "the lookup")
                    .sequence();
        } catch (ClusterException e) {
            LOG.debug("no record of the imported key {} was found: {}", ipnsName, e.getMessage());
            return 0;
        }
    }

    private ExportedNameKey exportKey(EndpointCall call) {
        String name = requests.readable(call).name();
        KeyFormat format = KeyFormat.parse(call.text("format"));
        PrivateKey key = publisher.exportKey(name);
        return new ExportedNameKey(
                name,
                IpnsNames.path(PeerId.of(key)).toString(),
                requests.store().get(name).lastSequence(),
                Base64.getEncoder().encodeToString(format.encode(key)));
    }

    private CommandResult deleteKeys(EndpointCall call) {
        String name = requests.writable(call).name();
        publisher.deleteKeys(name);
        return new CommandResult("the key of " + name + " was deleted");
    }
}
