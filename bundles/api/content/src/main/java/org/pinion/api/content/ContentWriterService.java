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
package org.pinion.api.content;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.api.common.pins.StorageWaits;
import org.pinion.common.Reservations;
import org.pinion.common.upload.UploadMemory;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddTarget;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.content.AddedContent;
import org.pinion.spi.content.ContentUpload;
import org.pinion.spi.content.ContentWriter;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.VersionedAdder;

/** Adds for other APIs with the adders, the names and the waiting of {@code POST /add}. It is activated by its first user. */
@Component(
        name = "org.pinion.api.content.writer",
        service = ContentWriter.class,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ContentWriterService implements ContentWriter {
    private static final Duration MEMORY_WAIT = Duration.ofSeconds(30);

    private final Parts parts;
    private final MemoryBudget budget;
    private final CallerPart<Adder> adder;
    private final CallerPart<TargetedAdder> targetedAdder;
    private final Part<VersionedAdder> versionedAdder;
    private final StorageWaits waits;

    /** The services that adding needs are looked up by the first request. */
    @Activate
    public ContentWriterService(BundleContext context, @Reference Executors executors) {
        parts = new Parts(context);
        budget = executors.memory();
        adder = new CallerPart<>(parts, Adder.class);
        targetedAdder = new CallerPart<>(parts, TargetedAdder.class);
        versionedAdder = parts.of(VersionedAdder.class);
        waits = new StorageWaits("api.content.waits", parts, executors);
    }

    @Deactivate
    void close() {
        parts.close();
        waits.close();
    }

    @Override
    public CompletionStage<AddedContent> add(Exchange exchange, ContentUpload upload) throws IOException {
        return new RunningAdd(exchange.caller(), exchange, upload).run();
    }

    @Override
    public CompletionStage<AddedContent> add(Caller caller, ContentUpload upload) throws IOException {
        return new RunningAdd(caller, null, upload).run();
    }

    private final class RunningAdd implements AddOutput {
        private final Caller caller;
        private final @Nullable Exchange exchange;
        private final ContentUpload upload;
        private AddOutput.@Nullable Added last;
        private volatile boolean isStopped;

        RunningAdd(Caller caller, @Nullable Exchange exchange, ContentUpload upload) {
            this.caller = caller;
            this.exchange = exchange;
            this.upload = upload;
        }

        CompletionStage<AddedContent> run() throws IOException {
            if (caller.kind() == Caller.Kind.ANONYMOUS) {
                throw new ClusterException(ErrorCode.UNAUTHORIZED, "unauthorized: adding content needs a credential");
            }
            try (Reservation memory = reserve()) {
                return upload.replaces() ? CompletableFuture.completedFuture(replace(memory)) : addAndWait();
            }
        }

        private Reservation reserve() {
            if (exchange != null && exchange.isAdmittedFor(MemoryUse.UPLOAD)) {
                return Reservation.NONE;
            }
            return Reservations.await(
                    budget.reserve(MemoryUse.UPLOAD, "user " + caller.user(), UploadMemory.bytes(-1), MEMORY_WAIT));
        }

        private CompletionStage<AddedContent> addAndWait() throws IOException {
            Adder chosen =
                    upload.params().noPin() ? targetedAdder.get(caller).addingTo(new NoPin()) : adder.get(caller);
            Cid root = chosen.add(upload.source(), upload.params(), this);
            AddedContent result = result(root, null);
            Duration timeout = upload.waitTimeout().orElse(null);
            if (timeout == null) {
                return CompletableFuture.completedFuture(result);
            }
            return waits.follow(caller, root, timeout, this::onStop, status -> CompletableFuture.completedFuture(null))
                    .thenApply(stored -> result);
        }

        private AddedContent replace(Reservation memory) throws IOException {
            String timeout = GoDuration.format(upload.waitTimeout().orElseThrow());
            var options = new VersionedAdder.Options(upload.keep(), upload.allowsEmpty(), timeout, null);
            try (Cursor<PublishProgress> reports =
                    versionedAdder.get().add(caller, upload.source(), upload.params(), options, this)) {
                memory.resize(UploadMemory.bytes(0));
                onStop(() -> isStopped = true);
                while (!isStopped) {
                    PublishProgress report = Objects.requireNonNull(reports.next());
                    if (report.switched()) {
                        return result(report.cid(), report.version());
                    }
                }
            }
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the name was not changed, because the request was stopped; try again");
        }

        @Override
        public void added(AddOutput.Added line) {
            last = line;
            if (exchange != null && line.name().isEmpty()) {
                exchange.auditTarget(String.valueOf(line.cid()));
            }
        }

        private AddedContent result(Cid root, @Nullable String version) {
            AddOutput.Added line = Objects.requireNonNull(last);
            return new AddedContent(root, line.size(), line.allocations(), Optional.ofNullable(version));
        }

        private void onStop(Runnable task) {
            if (exchange != null) {
                exchange.onStop(task);
            }
        }
    }

    /** A user's plain adder refuses to add without a pin, because there the client chooses that. */
    private static final class NoPin implements AddTarget {
        @Override
        public void receive(int bytes) {}

        @Override
        public void pin(Pin pin, long bytes) {}
    }
}
