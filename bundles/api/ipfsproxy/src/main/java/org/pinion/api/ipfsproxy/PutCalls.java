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
package org.pinion.api.ipfsproxy;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.eclipse.jetty.client.InputStreamResponseListener;
import org.eclipse.jetty.client.Request;
import org.eclipse.jetty.client.Response;
import org.eclipse.jetty.http.HttpFields;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.api.common.pins.KuboReplies;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.JsonSequence;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinReplacer;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Parts;

/** {@code block/put} and {@code dag/put} with {@code pin=true}: the node stores, the cluster pins what it names. */
final class PutCalls {
    /** Putting lasts as long as the client sends. */
    private static final long FOR_EVER_DAYS = 3650;

    /** For the end of an answer whose last object was read. */
    private static final long END_SECONDS = 60;

    private static final int MAX_OBJECT_BYTES = 64 << 10;
    private static final int COPY_BYTES = 32 << 10;

    private final CallerPart<Pinset> pinset;
    private final Node node;

    PutCalls(Parts parts, Node node) {
        pinset = new CallerPart<>(parts, Pinset.class);
        this.node = node;
    }

    static boolean isPinned(Exchange.Request request) {
        return request.parameter("pin").equals("true");
    }

    CompletionStage<Void> block(Exchange exchange) throws IOException {
        return put(exchange, exchange.request().rawTarget(), "Key");
    }

    /** The node does not pin it: the cluster will have it pinned where it belongs. */
    CompletionStage<Void> dag(Exchange exchange) throws IOException {
        return put(exchange, unpinned(exchange.request().rawTarget()), "Cid");
    }

    static String unpinned(String target) {
        int question = target.indexOf('?');
        List<String> kept = new ArrayList<>();
        for (String pair : target.substring(question + 1).split("&")) {
            if (!pair.isEmpty() && !pair.equals("pin") && !pair.startsWith("pin=")) {
                kept.add(pair);
            }
        }
        kept.add("pin=false");
        return target.substring(0, question) + "?" + String.join("&", kept);
    }

    private CompletionStage<Void> put(Exchange exchange, String target, String key) throws IOException {
        Request request = node.request(exchange.request().method(), target);
        Headers.copy(exchange.request(), request, false);
        node.authorize(request, exchange);
        Optional<RequestBody> body = RequestBody.of(exchange);
        body.ifPresent(request::body);
        exchange.onStop(() -> request.abort(new IOException("the client has gone")));
        try (InputStreamResponseListener listener = new InputStreamResponseListener()) {
            request.send(listener);
            body.ifPresent(RequestBody::start);
            Response response = listener.get(FOR_EVER_DAYS, TimeUnit.DAYS);
            try (InputStream answer = listener.getInputStream()) {
                if (response.getStatus() == 200) {
                    List<String> failures = new ArrayList<>();
                    pinned(exchange, answer, key, failures);
                    lateError(listener).ifPresent(failures::add);
                    tell(exchange, failures);
                } else {
                    exchange.status(response.getStatus());
                    copy(answer, exchange);
                }
            }
            return CompletableFuture.completedFuture(null);
        } catch (ExecutionException | TimeoutException e) {
            throw new ClusterException(
                    ErrorCode.INTERNAL,
                    Replies.unreachable(node.address(), e.getCause() == null ? e : e.getCause()),
                    e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "interrupted: the IPFS proxy is stopping", e);
        } finally {
            request.abort(new IOException("the answer is not wanted any more"));
        }
    }

    private static void copy(InputStream from, Exchange to) throws IOException {
        byte[] buffer = new byte[COPY_BYTES];
        for (int size = from.read(buffer); size >= 0; size = from.read(buffer)) {
            KuboReplies.await(to.write(ByteBuffer.wrap(buffer, 0, size)));
        }
    }

    /** Pins each object that the node names and tells it to the client; what fails is told at the end. */
    private void pinned(Exchange exchange, InputStream answer, String key, List<String> failures) {
        exchange.announceTrailer(KuboReplies.STREAM_ERROR);
        KuboReplies.await(exchange.write(ByteBuffer.allocate(0)));
        try (JsonSequence objects = new JsonSequence(answer, MAX_OBJECT_BYTES)) {
            while (objects.next() != null) {
                // A block is {"Key":"<cid>","Size":n}, and a node of a DAG is {"Cid":{"/":"<cid>"}}.
                Map<?, ?> stored = PlainJson.read(objects.parser()) instanceof Map<?, ?> fields ? fields : Map.of();
                Object named = stored.get(key) instanceof Map<?, ?> link ? link.get("/") : stored.get(key);
                Cid cid = Cid.parse(Objects.toString(named, ""));
                exchange.auditTarget(cid.toString());
                try {
                    KuboReplies.await(pinset.call(
                            exchange.caller(), pins -> PinReplacer.upload(pins, Pin.of(cid, PinOptions.NONE), null)));
                } catch (ClusterException e) {
                    failures.add(e.getMessage());
                }
                KuboReplies.line(
                        exchange,
                        key.equals("Key")
                                ? PlainJson.object(
                                        key, cid, "Size", stored.get("Size") instanceof Number size ? size : 0)
                                : Map.of(key, Map.of("/", cid)));
            }
        } catch (IOException | IllegalArgumentException e) {
            failures.add("the IPFS node's answer cannot be read: " + e.getMessage());
        }
    }

    /** What the node told behind an answer that began well. */
    private static Optional<String> lateError(InputStreamResponseListener answer)
            throws InterruptedException, TimeoutException {
        HttpFields trailers =
                answer.await(END_SECONDS, TimeUnit.SECONDS).getResponse().getTrailers();
        return Optional.ofNullable(trailers)
                .map(fields -> fields.get(KuboReplies.STREAM_ERROR))
                .filter(text -> !text.isEmpty())
                .map(Headers::text);
    }

    private static void tell(Exchange exchange, List<String> failures) {
        if (!failures.isEmpty()) {
            exchange.trailer(
                    KuboReplies.STREAM_ERROR,
                    failures.get(0) + (failures.size() == 1 ? "" : " (and " + (failures.size() - 1) + " more)"));
        }
    }
}
