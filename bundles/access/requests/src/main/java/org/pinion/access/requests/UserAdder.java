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
package org.pinion.access.requests;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.common.upload.UploadParams;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.Role;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.AddTarget;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.MergingAdder;
import org.pinion.spi.adder.ReplacingAdder;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.QuotaAwareTarget;
import org.pinion.toolkit.table.Commits;

/** Adds content for one user: its bytes count against the quota as they arrive, and each root becomes a request. */
final class UserAdder implements Adder, MergingAdder, ReplacingAdder, TargetedAdder {
    /** After this many blocks an upload reads the quota and the usage again. */
    private static final int BLOCKS_PER_LOOKUP = 64;

    private static final Duration ADMISSION_POLL = Duration.ofMillis(100);
    private static final Duration MAX_ADMISSION_WAIT = Duration.ofMinutes(10);

    private final UserView.Sources sources;
    private final Quotas quotas;
    private final Caller caller;

    UserAdder(UserView.Sources sources, Caller caller) {
        this.sources = sources;
        quotas = sources.services().quotas();
        this.caller = caller;
    }

    @Override
    public Cid add(AddSource source, AddParams params, AddOutput output) throws IOException {
        return replacing(result -> {}).add(source, params, output);
    }

    @Override
    public Adder replacing(Consumer<PinMerger.Result> pinned) {
        return adder(null, pinned, parts -> {
            Adder plain = parts.of(Adder.class).get();
            return plain instanceof ReplacingAdder reporting ? reporting.replacing(pinned) : plain;
        });
    }

    @Override
    public Adder merging(PinMerge merge, Consumer<Cid> alreadyPinned) {
        PinMerge recursive = new PinMerge(merge.cleared(), false);
        Consumer<PinMerger.Result> pinned = result -> {
            if (result.alreadyPinned()) {
                alreadyPinned.accept(result.pin().cid());
            }
        };
        return adder(
                recursive, pinned, parts -> parts.of(MergingAdder.class).get().merging(recursive, alreadyPinned));
    }

    /** The blocks have to fit into the quota, but the target pins them, so they become no request. */
    @Override
    public Adder addingTo(AddTarget target) {
        return (source, params, output) -> {
            RequestChanges.checkAllowed(caller, params.pin());
            Upload meter = new Upload(null, result -> {});
            meter.mayPrecedeBarrier = true;
            // Plain files link to nothing, and these uploads are neither resumed nor claimed by their CID.
            boolean mayLink = !UploadParams.sendsPlainFiles(params);
            try {
                return sources.adder()
                        .get()
                        .addingTo(new MeteredTarget(meter, target, mayLink ? caller : null))
                        .add(source, params, output);
            } finally {
                meter.stopCounting();
            }
        };
    }

    private record MeteredTarget(
            Upload meter, AddTarget target, @Nullable Caller uploader) implements QuotaAwareTarget {
        @Override
        public boolean hasQuota() {
            return true;
        }

        @Override
        public void receive(int bytes) {
            meter.receive(bytes);
            target.receive(bytes);
        }

        @Override
        public void pin(Pin pin, long bytes) {
            meter.stopCounting();
            target.pin(pin, bytes);
        }
    }

    /** A manager adds as the operator with options that a request cannot have. */
    private Adder adder(@Nullable PinMerge merge, Consumer<PinMerger.Result> pinned, Function<Parts, Adder> operators) {
        return (source, params, output) ->
                caller.role().includes(Role.MANAGE) && UserPinset.hasReservedMetadata(params.pin())
                        ? operators.apply(sources.services().parts()).add(source, params, output)
                        : add(source, params, output, new Upload(merge, pinned));
    }

    private Cid add(AddSource source, AddParams params, AddOutput output, Upload upload) throws IOException {
        RequestChanges.checkAllowed(caller, params.pin());
        if (params.noPin()) {
            RequestChanges.require(caller, Role.ADMIN, "add content without pinning it");
        }
        Quota quota = quotas.of(caller.user());
        if (!quota.equals(Quota.NONE) && !params.noPin()) {
            quotas.check(caller.user(), quota, new Usage(0, 0, 1, 0));
        }
        try {
            return sources.adder().get().addingTo(upload).add(source, params, output);
        } finally {
            upload.stopCounting();
        }
    }

    private final class Upload implements QuotaAwareTarget {
        private final @Nullable PinMerge merge;
        private final Consumer<PinMerger.Result> pinned;
        private final List<Pin> parts = new ArrayList<>();
        private Quota quota = Quota.NONE;
        private long storedBytes;
        private long blocks;
        private long counted;

        /** Whether its API may not have caught up with the majority yet, which may know of a deletion or a larger quota. */
        private boolean mayPrecedeBarrier;

        Upload(@Nullable PinMerge merge, Consumer<PinMerger.Result> pinned) {
            this.merge = merge;
            this.pinned = pinned;
        }

        @Override
        public Caller uploader() {
            return caller;
        }

        @Override
        public boolean hasQuota() {
            return quotas.of(caller.user()).bytes() != Quota.UNLIMITED;
        }

        @Override
        public void receive(int bytes) {
            if (blocks == 0) {
                quotas.requireRoomInTrash(caller.user(), quotas.of(caller.user()), null);
            }
            if (blocks++ % BLOCKS_PER_LOOKUP == 0) {
                lookUp();
            }
            counted += bytes;
            long uploading = quotas.unstored().count(caller.user(), bytes);
            if (quota.bytes() != Quota.UNLIMITED && uploading > quota.bytes() - storedBytes) {
                refuseUnlessFreed();
            }
        }

        private void lookUp() {
            quota = quotas.of(caller.user());
            storedBytes = quota.bytes() == Quota.UNLIMITED ? 0 : quotas.storedBytes(caller.user());
        }

        /** This only ends a hopeless upload early. The exact check is made where its request or its owner is written. */
        private void refuseUnlessFreed() {
            if (mayPrecedeBarrier) {
                mayPrecedeBarrier = false;
                var unused = new Commits(sources.services().parts()).barrier();
            }
            lookUp();
            long needed = counted;
            long room = quota.bytes() == Quota.UNLIMITED ? Long.MAX_VALUE : quota.bytes() - storedBytes;
            quotas.unstored().dropIfOver(caller.user(), needed, room).ifPresent(otherUploads -> {
                counted = 0;
                quota.checkBytes(caller.user(), storedBytes + otherUploads, needed, true);
            });
        }

        @Override
        public void pin(Pin pin, long bytes) {
            if (pin.type() != PinType.DATA && pin.type() != PinType.META) {
                parts.add(pin);
                return;
            }
            stopCounting(); // the request counts the bytes from here on
            pinned.accept(sources.changes()
                    .pin(caller, new RequestChanges.Wish(pin, merge, bytes, List.copyOf(parts), true)));
            parts.clear();
            if (bytes < 0) {
                awaitAdmission(pin.cid());
            }
        }

        /** Only the holders can measure an archive, and it has not been added before its size has passed the quota. */
        private void awaitAdmission(Cid cid) {
            RequestServices services = sources.services();
            long startNanos = services.executors().nanoTime();
            Supplier<List<Request>> made = () -> services.records().of(cid, caller.user()).stream()
                    .filter(request -> request.kind() == Request.Kind.PIN)
                    .toList();
            while (made.get().stream().anyMatch(request -> request.size() == Request.UNCHECKED)) {
                if (services.executors().nanoTime() - startNanos > MAX_ADMISSION_WAIT.toNanos()
                        || !Waits.pause(ADMISSION_POLL, new CompletableFuture<>())) {
                    throw new ClusterException(
                            ErrorCode.TIMEOUT,
                            "no holder has measured " + cid + " within " + MAX_ADMISSION_WAIT.toMinutes()
                                    + " minutes, so the quota may still refuse it; keep your copy until \"status\" shows it as pinned");
                }
            }
            List<Request> refused = sources.changes()
                    .end(
                            cid,
                            () -> made.get().stream()
                                    .filter(request -> !request.holdsPin())
                                    .toList());
            if (!refused.isEmpty()) {
                throw new QuotaExceededException(refused.get(0).refusal(), "bytes");
            }
        }

        void stopCounting() {
            quotas.unstored().count(caller.user(), -counted);
            counted = 0;
        }
    }
}
