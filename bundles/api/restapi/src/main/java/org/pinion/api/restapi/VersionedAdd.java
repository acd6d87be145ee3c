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

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.ContentAdds;
import org.pinion.api.common.pins.StorageWaits;
import org.pinion.json.RecordWriter;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.ClusterException;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.MultipartReader;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.toolkit.internal.VersionedAdder;

/**
 * One add with {@code replace=true}. Its lines are held back for a while, so that a refusal usually has its own HTTP status, and the line
 * of the root until the name has switched. For one thread.
 */
final class VersionedAdd implements ContentAdds.SwitchListener {
    /** A client learns only during the upload that it cannot read a file, so it says that in a part without content. */
    private static final String INCOMPLETE = "application/vnd.pinion.incomplete";

    static final List<Parameter> PARAMETERS = List.of(
            Parameter.query(
                    "replace",
                    ApiSchema.BOOLEAN,
                    "Makes the content the new version of your name once it is stored, within wait-timeout or else 24h (Pinion)"),
            Parameter.query(
                    "keep",
                    ApiSchema.INTEGER,
                    "With replace, how many versions stay pinned; 1 at first, and then as before (Pinion)"),
            Parameter.query(
                    "allow-empty",
                    ApiSchema.BOOLEAN,
                    "With replace, lets empty or much smaller content release the last good version (Pinion)"),
            Parameter.query(
                    "incomplete",
                    ApiSchema.BOOLEAN,
                    "With replace, marks a version that lacks files; so does a last part of the type " + INCOMPLETE
                            + " (Pinion)"));

    private static final int LINE_BYTES = 1024;
    private static final int MAX_HELD_BYTES = 1 << 20;
    private static final Duration FLUSH_INTERVAL = Duration.ofSeconds(1);

    private final Exchange exchange;
    private final Executors executors;
    private final Runnable beginResponse;
    private final JsonBuffer held;
    private AddOutput.@Nullable Added last;
    private long sentNanos;

    /** {@code beginResponse} sets the headers of a stream, unless they have been sent. */
    VersionedAdd(Exchange exchange, Executors executors, Runnable beginResponse) {
        this.exchange = exchange;
        this.executors = executors;
        this.beginResponse = beginResponse;
        held = new JsonBuffer(LINE_BYTES);
        sentNanos = executors.nanoTime();
    }

    /** Null unless the request asks to replace. */
    static VersionedAdder.@Nullable Options options(Exchange.Request request) {
        String keep = request.parameter("keep");
        boolean allowsEmpty = PinParameters.bool(request, "allow-empty", false);
        boolean isIncomplete = PinParameters.bool(request, "incomplete", false);
        if (!PinParameters.bool(request, "replace", false)) {
            if (!keep.isEmpty() || allowsEmpty) {
                throw PinParameters.bad("the parameters keep and allow-empty need replace=true");
            }
            if (isIncomplete) {
                throw PinParameters.bad("the parameter incomplete needs replace=true");
            }
            return null;
        }
        if (!keep.matches("|[1-9][0-9]{0,8}")) {
            throw PinParameters.bad("parameter keep invalid: \"" + keep + "\" is not a number from 1 up");
        }
        if (!PinParameters.bool(request, "stream-channels", true)) {
            throw PinParameters.bad("parameter replace needs a streamed response; leave out stream-channels=false");
        }
        return new VersionedAdder.Options(
                keep.isEmpty() ? 0 : Integer.parseInt(keep),
                allowsEmpty,
                request.parameter("wait-timeout"),
                MergeParameters.of(request),
                () -> isIncomplete);
    }

    /** {@code source} reads from {@code parts}. */
    CompletionStage<Void> run(
            ContentAdds adds, MultipartReader parts, AddSource source, AddParams params, VersionedAdder.Options given)
            throws IOException {
        AtomicBoolean isIncomplete = new AtomicBoolean(given.isIncomplete().getAsBoolean());
        AddSource files = () -> {
            AddSource.Entry entry = source.next();
            while (entry != null
                    && parts.headers().getOrDefault("content-type", "").equals(INCOMPLETE)) {
                isIncomplete.set(true);
                entry = source.next();
            }
            return entry;
        };
        var options = new VersionedAdder.Options(
                given.keep(), given.allowsEmpty(), given.waitTimeout(), given.merge(), isIncomplete::get);
        PublishProgress result;
        try {
            result = adds.replace(new ContentAdds.Upload(exchange.caller(), files, params, this::added), options, this);
        } catch (ClusterException e) {
            // The trailer of a stream has no status.
            if (exchange.isCommitted()) {
                held.error(e.httpStatus(), e.getMessage());
                held.raw('\n');
                flush();
            }
            throw e;
        }
        Map<String, @Nullable Object> root = RecordWriter.fields(Objects.requireNonNull(last));
        root.put("version", Objects.requireNonNull(result.version()));
        root.put("message", result.message() + (result.hint() == null ? "" : ". " + result.hint()));
        held.json(root).raw('\n');
        beginResponse.run();
        return exchange.write(held.view());
    }

    private void added(AddOutput.Added line) throws IOException {
        AddOutput.Added previous = last;
        last = line;
        if (previous != null) {
            held.json(previous).raw('\n');
            if (held.size() >= MAX_HELD_BYTES
                    || isSilentFor(exchange.isCommitted() ? FLUSH_INTERVAL : StorageWaits.KEEP_ALIVE)) {
                flush();
            }
        }
    }

    @Override
    public void uploaded(Runnable stop) throws IOException {
        WaitParameters.finishUpload(exchange);
        exchange.onStop(stop);
    }

    /** The blank lines keep proxies from ending the response, and reveal a dead client. */
    @Override
    public void reported(PublishProgress report) throws IOException {
        exchange.auditTarget(report.cid().toString());
        if (!report.switched() && isSilentFor(StorageWaits.KEEP_ALIVE)) {
            held.raw('\n');
            flush();
        }
    }

    private boolean isSilentFor(Duration time) {
        return executors.nanoTime() - sentNanos >= time.toNanos();
    }

    private void flush() throws IOException {
        beginResponse.run();
        try {
            Replies.await(exchange.write(held.view()));
        } finally {
            held.clear();
            sentNanos = executors.nanoTime();
        }
    }
}
