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
package org.pinion.itests.simulator;

import static org.pinion.itests.simulator.SimulatedCluster.await;
import static org.pinion.itests.simulator.SimulatedCluster.drain;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.api.restapi.ListLines;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Document;
import org.pinion.json.document.Documents;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.AddTarget;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinText;
import org.pinion.toolkit.internal.VersionedAdder;

/** One caller's commands at one peer, below HTTP. Each returns when it is acknowledged. */
public record SimulatedClient(SimulatedPeer peer, Caller caller, String remote) {
    /** The caller's version of a service. */
    public <T> T service(Class<T> type) {
        return new CallerPart<>(peer.process().parts, type).get(caller);
    }

    public Pin pin(Pin pin) {
        return await(service(Pinset.class).pin(pin));
    }

    public Pin merge(Pin pin) {
        return await(service(PinMerger.class).merge(pin, PinMerge.KEEP)).pin();
    }

    /** As a line of {@code pin add --file}. */
    public void pinFromList(Pin pin) {
        ListLines.pin(peer.process().parts, peer::now, exchange(new byte[0]), pin);
    }

    public Pin unpin(Cid cid) {
        return await(service(Pinset.class).unpin(cid));
    }

    public Optional<Pin> get(Cid cid) {
        return service(Pinset.class).get(cid);
    }

    public List<Pin> list() {
        return drain(service(Pinset.class).list(null));
    }

    /** An operator's add merges, as that of the console does. */
    public void add(SimulatedUpload upload) {
        if (caller.kind() == Caller.Kind.OPERATOR) {
            upload.addTo(
                    stub(
                            AddTarget.class,
                            Map.of(
                                    "receive",
                                    bytes -> null,
                                    "pin",
                                    pin -> await(service(PinMerger.class)
                                            .merge((Pin) pin[0], new PinMerge(Set.of(), false))))),
                    peer);
            return;
        }
        try {
            service(Adder.class).add(upload, AddParams.DEFAULT, line -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As {@code add --replace} up to the end of the upload. The name switches while the cursor is read. */
    public Cursor<PublishProgress> beginReplace(AddSource files, PinOptions options, VersionedAdder.Options how) {
        try {
            return peer.get(VersionedAdder.class).add(caller, files, SimulatedUpload.params(options), how, line -> {});
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** As {@code add --replace --keep}; returns the last report. */
    public PublishProgress replace(Pin pin, int keep) {
        List<PublishProgress> reports = drain(beginReplace(
                new SimulatedUpload(pin, false), pin.options(), new VersionedAdder.Options(keep, false, "20s", null)));
        return reports.get(reports.size() - 1);
    }

    /** As {@code peers rm}; returns the last report. */
    public PeerRemoval.Progress removePeer(String idOrName) {
        return removePeer(idOrName, false, false);
    }

    /** As {@code peers rm --keep-secrets}. */
    public PeerRemoval.Progress removeKeepingSecrets(String idOrName, boolean force) {
        return removePeer(idOrName, force, true);
    }

    /** As {@code peers rm --force}. */
    public PeerRemoval.Progress forceRemoval(String idOrName) {
        return removePeer(idOrName, true, false);
    }

    private PeerRemoval.Progress removePeer(String idOrName, boolean force, boolean keepSecrets) {
        List<PeerRemoval.Progress> reports = drain(
                peer.get(PeerRemoval.class).start(peer.get(PeerNames.class).resolve(idOrName), force, keepSecrets));
        return reports.get(reports.size() - 1);
    }

    /** As {@code state import}; returns the last report. */
    public PinsetImport.Progress importPins(List<Pin> pins, boolean replace) {
        List<PinsetImport.Progress> reports = importPins(pins, new PinsetImport.Wishes(replace, false, false));
        return reports.get(reports.size() - 1);
    }

    /** As {@code state import}; returns all reports. */
    public List<PinsetImport.Progress> importPins(List<Pin> pins, PinsetImport.Wishes wishes) {
        String text = pins.stream().map(peer.get(PinText.class)::line).collect(Collectors.joining());
        return drain(peer.get(PinsetImport.class)
                .start(new ByteArrayInputStream(text.getBytes(StandardCharsets.UTF_8)), wishes));
    }

    /** As {@code state export}. */
    public List<Pin> exportPins() {
        Instant now = peer.now();
        return list().stream().map(pin -> OwnerMarks.asExported(pin, now)).toList();
    }

    /** Calls an endpoint, and reads all documents of its response. */
    public List<Map<?, ?>> lines(String operation, String... parameters) {
        Object response = call(operation, parameters);
        List<?> lines = response instanceof Cursor<?> cursor
                ? drain(cursor)
                : response instanceof List<?> list ? list : List.of(response);
        return lines.stream().<Map<?, ?>>map(line -> (Map<?, ?>) line).toList();
    }

    /** One field of each document of a response. */
    public List<String> column(String field, String operation, String... parameters) {
        return lines(operation, parameters).stream()
                .map(line -> String.valueOf(line.get(field)))
                .toList();
    }

    /** Calls an endpoint with parameters of the form {@code name=value}, which are also its body. */
    public Object call(String operation, String... parameters) {
        return call(operation, new byte[0], parameters);
    }

    /** The same with bytes as the body. */
    public Object call(String operation, byte[] body, String... parameters) {
        Endpoint endpoint = peer.process().all(EndpointProvider.class).stream()
                .flatMap(provider -> provider.endpoints().stream())
                .filter(one -> one.name().equals(operation))
                .findFirst()
                .orElseThrow(() -> new ClusterException(ErrorCode.NOT_FOUND, "no bundle serves " + operation));
        Map<String, String> values = new HashMap<>();
        endpoint.parameters()
                .forEach(one -> values.put(
                        one.name(),
                        one.schema().keywords().getOrDefault("default", "").toString()));
        Stream.of(parameters).map(pair -> pair.split("=", 2)).forEach(pair -> values.put(pair[0], pair[1]));
        Function<Object[], List<String>> texts = name -> Stream.of(parameters)
                .map(pair -> pair.split("=", 2))
                .filter(pair -> pair[0].equals(name[0]) && !pair[1].isEmpty())
                .map(pair -> pair[1])
                .toList();
        Function<Object[], String> text = name -> Objects.requireNonNull(values.get((String) name[0]));
        try {
            return asJson(endpoint.jsonHandler()
                    .orElseThrow()
                    .respond(stub(
                            EndpointCall.class,
                            Map.of(
                                    "text",
                                    text,
                                    "integer",
                                    text.andThen(value -> value.isEmpty() ? 0 : Long.parseLong(value)),
                                    "flag",
                                    text.andThen(Boolean::parseBoolean),
                                    "texts",
                                    texts,
                                    "body",
                                    none -> values,
                                    "exchange",
                                    none -> exchange(body)))));
        } catch (RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new AssertionError(e);
        }
    }

    private static Object asJson(Object response) {
        if (response instanceof Cursor<?> lines) {
            return lines.map(SimulatedClient::asJson);
        } else if (response instanceof List<?> items) {
            return items.stream().map(SimulatedClient::asJson).toList();
        }
        return response instanceof Document ? Documents.toMap((Record) response) : response;
    }

    private Exchange exchange(byte[] body) {
        Exchange.Request request = new Exchange.Request("POST", "/", Map.of(), Map.of(), Map.of(), "/", remote);
        return stub(
                Exchange.class,
                Map.of(
                        "caller",
                        none -> caller,
                        "request",
                        none -> request,
                        "auditTarget",
                        target -> null,
                        "body",
                        none -> new ByteArrayInputStream(body),
                        "onStop",
                        task -> null));
    }
}
