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
package org.pinion.names.pins;

import java.io.IOException;
import java.io.PushbackInputStream;
import org.jspecify.annotations.Nullable;
import org.pinion.json.model.names.PublishProgress;
import org.pinion.names.common.switching.VersionQuota;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.QuotaAwareTarget;
import org.pinion.toolkit.internal.UploadTerms;
import org.pinion.toolkit.internal.VersionedAdder;

/** One add whose root becomes the new version of a name instead of a pin of its caller. For one thread; blocks. */
final class VersionUpload implements QuotaAwareTarget {
    private final PinNamesModule module;
    private final Caller caller;
    private final AddParams params;
    private final @Nullable PinMerge merge;
    private final Replacement replacement;
    private final VersionQuota.@Nullable Budget budget;

    /** An upload up to this size may turn out to be a kept version, which needs no quota. */
    private final long largestPresentBytes;

    private long receivedBytes;
    private boolean hasData;
    private boolean hasRoot;

    VersionUpload(PinNamesModule module, Caller caller, AddParams params, VersionedAdder.Options options) {
        if (params.pin().name().isEmpty() || params.noPin() || params.shard()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "replace needs a name, and cannot be combined with no-pin or shard");
        }
        this.module = module;
        this.caller = caller;
        this.params = params;
        merge = options.merge();
        replacement =
                new Replacement(module, caller, PinName.of(caller, params.pin().name()), options);
        module.terms().check(caller, params.pin());
        budget = replacement.uploadBudget().orElse(null);
        largestPresentBytes = budget == null
                ? 0
                : replacement.present().stream()
                        .mapToLong(
                                pin -> module.switches().quota().size(pin.cid()).orElse(0))
                        .max()
                        .orElse(0);
    }

    /** See {@link VersionedAdder#add}. */
    Cursor<PublishProgress> run(AddSource source, AddOutput output) throws IOException {
        try {
            module.parts()
                    .of(TargetedAdder.class)
                    .get()
                    .addingTo(this)
                    .add(() -> inspect(source.next()), params, output);
            return replacement;
        } catch (IOException | RuntimeException e) {
            replacement.close();
            throw e;
        }
    }

    /** Looks at the first byte of each file until one has any. */
    private AddSource.@Nullable Entry inspect(AddSource.@Nullable Entry entry) throws IOException {
        if (entry == null || hasData || entry.kind() == AddSource.Kind.FOLDER) {
            return entry;
        }
        PushbackInputStream content = new PushbackInputStream(entry.content());
        int first = content.read();
        if (first >= 0) {
            hasData = true;
            content.unread(first);
        }
        return new AddSource.Entry(entry.path(), entry.kind(), content, entry.absolutePath(), entry.attributes());
    }

    @Override
    public Caller uploader() {
        return caller;
    }

    @Override
    public boolean hasQuota() {
        return budget != null;
    }

    @Override
    public void receive(int bytes) {
        receivedBytes += bytes;
        if (budget != null && receivedBytes > largestPresentBytes) {
            budget.check(receivedBytes);
        }
    }

    @Override
    public void pin(Pin pin, long bytes) {
        if (hasRoot) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "a version has one root, but the upload has several; send one folder, or pass wrap-with-directory");
        }
        if (pin.maxDepth() == 0) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "a version is pinned recursively, but " + pin.cid()
                            + " can only be pinned directly; add it without replace");
        }
        hasRoot = true;
        replacement.beginUploaded(pin.withOptions(terms(pin)), !hasData, bytes);
        replacement.claim(pin.withOptions(module.terms().check(caller, pin.options())));
    }

    /** The new version takes the place of one that has its content. */
    private PinOptions terms(Pin pin) {
        PinOptions earlier = replacement.present().stream()
                .filter(kept -> kept.cid().equals(pin.cid()) && !kept.isExpired(module.now()))
                .map(Pin::options)
                .findFirst()
                .orElse(null);
        PinOptions asked = module.terms()
                .check(caller, earlier == null || merge == null ? pin.options() : merge.apply(pin.options(), earlier));
        return earlier == null ? asked : UploadTerms.over(earlier, asked);
    }
}
