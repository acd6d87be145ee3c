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
package org.pinion.names.publisher.publishing;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.common.store.NameOptions;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionNotes;
import org.pinion.names.common.switching.EmptyContent;
import org.pinion.names.common.switching.SwitchRules;
import org.pinion.names.common.switching.VersionQuota;
import org.pinion.names.common.switching.VersionSwitch;
import org.pinion.names.publisher.checking.ContentCheck;
import org.pinion.spi.stored.StorageStatus;

/** The rules of one publish or rollback: the site is checked before the switch, and its version is signed. For one thread. */
public final class Publication implements SwitchRules {
    private final NamePublisher publisher;
    private final VersionSwitch.Services services;
    private final ContentCheck content;
    private final Request request;
    private boolean isFirstLook = true;

    /** No value until the content has been inspected. */
    private Optional<String> warning = Optional.empty();

    /**
     * What is published.
     *
     * @param origin the origin of the version that a rollback restores; empty otherwise
     * @param holders peers that have the content already
     * @param inspects whether faults of the site prevent the switch, and its size is compared with the last good version's
     */
    public record Request(
            String name,
            PublishAttempt attempt,
            OptionalLong origin,
            List<PeerId> holders,
            NameOptions options,
            boolean inspects,
            PublishStart start) {}

    /** Changes nothing before {@link #begin}. */
    public Publication(
            NamePublisher publisher, VersionSwitch.Services services, ContentCheck content, Request request) {
        this.publisher = publisher;
        this.services = services;
        this.content = content;
        this.request = request;
    }

    /** Claims the content; the caller must close the switch. */
    public VersionSwitch begin() {
        Cid cid = request.attempt.cid();
        content.requireNotBlocked(request.name, cid);
        // The inspection finds empty folders.
        if (request.inspects && EmptyContent.isEmptyFile(cid)) {
            EmptyContent.requireNothingReplaced(
                    request.name, cid, services.store().get(request.name).kept(), "--no-check");
        }
        publisher.checkCanSign(request.name);
        return new VersionSwitch(
                services,
                new VersionSwitch.Request(request.name, request.name, request.attempt, request.holders),
                this);
    }

    @Override
    public boolean allows(StorageStatus copies, Duration timeLeft, BooleanSupplier isCancelled) {
        Cid cid = request.attempt.cid();
        request.start.checkNotOvertaken(services.store().get(request.name), cid);
        if (copies.isStored() && request.inspects && warning.isEmpty()) {
            warning = Optional.of(content.inspect(cid, request.options, timeLeft, isCancelled));
        } else if (request.inspects && isFirstLook) {
            // The first line of progress commits the response's status.
            warning = content.inspectEarly(cid, request.options, isCancelled);
        }
        isFirstLook = false;
        content.requireNotBlocked(request.name, cid);
        return true;
    }

    @Override
    public boolean isRollback() {
        return request.origin.isPresent();
    }

    @Override
    public Optional<VersionQuota.Budget> budget(VersionHistory history, PublishAttempt attempt) {
        VersionNotes notes = request.inspects
                ? services.store()
                        .sizes()
                        .compared(attempt.cid(), VersionNotes.NONE, history.keptVersions())
                        .orGoodIfUnmeasured()
                : VersionNotes.NONE;
        return services.quota()
                .budget(history, attempt.owner(), attempt.policy(), notes)
                .map(budget -> notes.isSuspect() ? budget.sparing("--no-check") : budget);
    }

    @Override
    public NameStore.Appended commit(PublishAttempt attempt, int copies, long bytes) {
        return publisher.switchTo(request, attempt, copies, new VersionNotes(bytes, false, null, request.start.time()));
    }

    @Override
    public String warning() {
        return warning.orElse("");
    }
}
