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
package org.pinion.api.common.pins;

import java.io.IOException;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.MergingAdder;
import org.pinion.spi.adder.ReplacingAdder;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.QuotaAwareTarget;
import org.pinion.toolkit.internal.VersionedAdder;

/**
 * The one way from the APIs into the adder. Its methods differ only in who becomes the owner of the content. Each blocks while it reads the
 * content, and returns the root. Thread-safe.
 *
 * @spec bundles/cluster/pin-owners.md "A write"
 */
public final class ContentAdds {
    private final CallerPart<Adder> adder;
    private final CallerPart<MergingAdder> mergingAdder;
    private final CallerPart<TargetedAdder> meteredAdder;
    private final Part<TargetedAdder> unmeteredAdder;
    private final Part<VersionedAdder> versionedAdder;

    /** One upload. Its output gets a line for each entry, on the adding thread. */
    public record Upload(Caller caller, AddSource source, AddParams params, AddOutput output) {}

    /** Follows a new version from the end of its upload until its name has switched. Called on the adding thread. */
    public interface SwitchListener {
        /** The upload has ended, and the content is claimed. {@code stop} ends the wait within a second, from any thread. */
        void uploaded(Runnable stop) throws IOException;

        /** Gets a report about once a second, and the last one. */
        void reported(PublishProgress report) throws IOException;
    }

    /** Looks nothing up before its first use. */
    public ContentAdds(Parts parts) {
        adder = new CallerPart<>(parts, Adder.class);
        mergingAdder = new CallerPart<>(parts, MergingAdder.class);
        meteredAdder = new CallerPart<>(parts, TargetedAdder.class);
        unmeteredAdder = parts.of(TargetedAdder.class);
        versionedAdder = parts.of(VersionedAdder.class);
    }

    /** Throws {@code UNAVAILABLE} if the caller's adder is not running, for an API that begins its response before the add. */
    public void requireAvailable(Caller caller) {
        var unused = adder.get(caller);
    }

    /** Makes the caller an owner. An earlier pin of the same content keeps what {@link org.pinion.toolkit.internal.UploadTerms} says. */
    public Cid pin(Upload upload) throws IOException {
        return run(adder.get(upload.caller), upload);
    }

    /** As {@link #pin(Upload)}. {@code pinned} learns what each root has replaced, if the adder can report that. */
    public Cid pin(Upload upload, Consumer<PinMerger.Result> pinned) throws IOException {
        Adder plain = adder.get(upload.caller);
        return run(plain instanceof ReplacingAdder reporting ? reporting.replacing(pinned) : plain, upload);
    }

    /** Makes the caller an owner, and keeps their earlier options as {@link MergingAdder} does. */
    public Cid merge(Upload upload, PinMerge merge, Consumer<Cid> alreadyPinned) throws IOException {
        return run(mergingAdder.get(upload.caller).merging(merge, alreadyPinned), upload);
    }

    /** Stores content without a pin, for an owner that the API commits afterwards. It has to fit into the caller's quota. */
    public Cid store(Upload upload) throws IOException {
        return run(meteredAdder.get(upload.caller).addingTo(new WithoutPin(upload.caller, null)), upload);
    }

    /**
     * As {@link #store(Upload)}, for an owner with a quota of its own.
     *
     * @param quota gets the bytes so far before each block, and throws if they do not fit; null if there is no limit
     */
    public Cid store(Upload upload, @Nullable LongConsumer quota) throws IOException {
        return run(unmeteredAdder.get().addingTo(new WithoutPin(upload.caller, quota)), upload);
    }

    private static Cid run(Adder chosen, Upload upload) throws IOException {
        return chosen.add(upload.source, upload.params, upload.output);
    }

    /** Makes the content the new version of the caller's name once it is stored, and returns the report of the switch. */
    public PublishProgress replace(Upload upload, VersionedAdder.Options options, SwitchListener listener)
            throws IOException {
        AtomicBoolean isStopped = new AtomicBoolean();
        try (Cursor<PublishProgress> reports =
                versionedAdder.get().add(upload.caller, upload.source, upload.params, options, upload.output)) {
            listener.uploaded(() -> isStopped.set(true));
            while (!isStopped.get()) {
                PublishProgress report = Objects.requireNonNull(reports.next());
                listener.reported(report);
                if (report.switched()) {
                    return report;
                }
            }
        }
        throw new ClusterException(
                ErrorCode.UNAVAILABLE, "the name was not changed, because the request was stopped; try again");
    }

    private static final class WithoutPin implements QuotaAwareTarget {
        private final Caller caller;
        private final @Nullable LongConsumer quota;
        private long receivedBytes;

        WithoutPin(Caller caller, @Nullable LongConsumer quota) {
            this.caller = caller;
            this.quota = quota;
        }

        @Override
        public Caller uploader() {
            return caller;
        }

        @Override
        public boolean hasQuota() {
            return quota != null;
        }

        @Override
        public void receive(int bytes) {
            receivedBytes += bytes;
            if (quota != null) {
                quota.accept(receivedBytes);
            }
        }

        @Override
        public void pin(Pin pin, long bytes) {
            throw new IllegalStateException("the parameters of an upload without a pin must say no-pin");
        }
    }
}
