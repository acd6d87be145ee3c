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
package org.pinion.api.restapi;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.api.common.pins.StorageWaits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Documents;
import org.pinion.json.model.stored.StorageReport;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Parts;
import org.pinion.spi.stored.StorageStatus;

/** Tells whether a pin is stored, and delays the responses of other routes until it is. Any thread. */
final class StorageRoutes implements AutoCloseable {

    /** A trailer makes the response chunked even on a connection that closes, so that a client can tell a break from its end. */
    private static final String STORED = "X-Pinion-Stored";

    private static final int LINE_BYTES = 512;
    private static final StorageStatus NO_COPIES = new StorageStatus(0, 1, List.of(), List.of());

    private final Executors executors;
    private final StorageWaits waits;
    private final CallerPart<Pinset> pinset;

    StorageRoutes(Parts parts, Executors executors) {
        this.executors = executors;
        waits = new StorageWaits("api.restapi.waits", parts, executors);
        pinset = new CallerPart<>(parts, Pinset.class);
    }

    static List<Declaration<StorageRoutes>> declarations() {
        return List.of(Endpoint.get(
                        "Stored",
                        "/pins/{hash}/stored",
                        "Tells whether a pin has its minimum of copies, or waits for that")
                .tag(Tags.PINION)
                .permission(Permission.READ)
                .callerScoped()
                .parameters(Parameter.path("hash", ApiSchema.CID, "A CID"))
                .parameters(WaitParameters.ALL)
                .response(Documents.lines(StorageReport.class))
                .rawOf(StorageRoutes::stream));
    }

    private CompletionStage<Void> stream(Exchange exchange) {
        Cid cid = PinRoutes.hash(exchange);
        Duration timeout = WaitParameters.timeout(exchange);
        // A request that the quota has refused has no pin, but its user has to learn the reason.
        if (!waits.visible(exchange.caller(), cid, NO_COPIES).hasFailed()
                && pinset.get(exchange.caller()).get(cid).isEmpty()) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "pin is not part of the pinset");
        }
        exchange.header("Content-Type", "application/json")
                .header("Cache-Control", "no-cache")
                .announceTrailer(Replies.STREAM_ERROR);
        return follow(
                        exchange,
                        cid,
                        timeout,
                        status -> line(exchange, out -> HandlerResults.write(out, report(cid, status))))
                .thenRun(() -> exchange.trailer(Replies.STREAM_ERROR, ""));
    }

    private static StorageReport report(Cid cid, StorageStatus status) {
        return new StorageReport(
                cid,
                status.isStored(),
                status.hasFailed(),
                status.complete(),
                status.required(),
                status.missing().stream()
                        .map(copy ->
                                new StorageReport.AwaitedCopy(copy.peer(), copy.name(), copy.reason(), copy.failed()))
                        .toList(),
                status.offline(),
                status.toString());
    }

    /**
     * Completes when a pin is stored. A long wait commits the response and sends spaces, which JSON allows before a value, so that no
     * proxy takes the connection for idle.
     *
     * @param head sets the headers before the response is committed
     */
    CompletionStage<Void> await(Exchange exchange, Cid cid, Duration timeout, Runnable head) {
        long startNanos = executors.nanoTime();
        return follow(exchange, cid, timeout, status -> {
            long waitedNanos = executors.nanoTime() - startNanos;
            boolean ends = status.isStored() || status.hasFailed() || waitedNanos >= timeout.toNanos();
            if (ends || waitedNanos < StorageWaits.KEEP_ALIVE.toNanos()) {
                return CompletableFuture.completedFuture(null);
            }
            if (!exchange.isCommitted()) {
                head.run();
            }
            return exchange.write(ByteBuffer.wrap(new byte[] {' '}));
        });
    }

    /**
     * Sends one JSON document when a pin is stored, or at once without a timeout. If the wait fails after the status was sent, the error
     * takes the document's place, and the failed stage makes the server break the connection.
     */
    CompletionStage<Void> respond(Exchange exchange, Cid cid, @Nullable Duration timeout, JsonBuffer document) {
        if (timeout == null) {
            return send(exchange, document);
        }
        return await(exchange, cid, timeout, () -> exchange.announceTrailer(STORED))
                .exceptionallyCompose(failure -> explain(exchange, ClusterException.of(failure)))
                .thenCompose(done -> send(exchange, document));
    }

    private static CompletionStage<Void> send(Exchange exchange, JsonBuffer document) {
        if (!exchange.isCommitted()) {
            exchange.header("Content-Length", Integer.toString(document.size()));
        } else {
            exchange.trailer(STORED, "true");
        }
        return exchange.write(document.view());
    }

    private static CompletionStage<Void> explain(Exchange exchange, ClusterException failure) {
        return exchange.isCommitted()
                ? line(exchange, out -> out.error(failure.httpStatus(), failure.getMessage()))
                        .thenCompose(sent -> CompletableFuture.failedFuture(failure))
                : CompletableFuture.failedFuture(failure);
    }

    private static CompletionStage<Void> line(Exchange exchange, Consumer<JsonBuffer> content) {
        JsonBuffer out = new JsonBuffer(LINE_BYTES);
        content.accept(out);
        return exchange.write(out.raw('\n').view());
    }

    private CompletionStage<Void> follow(
            Exchange exchange,
            Cid cid,
            @Nullable Duration timeout,
            Function<StorageStatus, CompletionStage<Void>> progress) {
        return waits.follow(exchange.caller(), cid, timeout, exchange::onStop, progress);
    }

    @Override
    public void close() {
        waits.close();
    }
}
