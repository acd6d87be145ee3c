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
package org.pinion.client;

import java.time.Duration;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** How new content replaces that of a name. Immutable. */
public final class ReplaceOptions {
    /** Keeps as many versions as before, which is one at first, and refuses empty content. */
    public static final ReplaceOptions DEFAULT = new ReplaceOptions(QueryString.EMPTY, false, null);

    final QueryString query;
    final boolean merges;
    final @Nullable BooleanSupplier isIncomplete;

    private ReplaceOptions(QueryString query, boolean merges, @Nullable BooleanSupplier isIncomplete) {
        this.query = query;
        this.merges = merges;
        this.isIncomplete = isIncomplete;
    }

    /** Keeps that many versions pinned from now on, including the live one; from 1 to 50. */
    public ReplaceOptions keeping(int versions) {
        return new ReplaceOptions(query.with("keep", versions), merges, isIncomplete);
    }

    /** Lets empty content, or a fraction of the last good version, replace and release that version. */
    public ReplaceOptions allowingEmpty() {
        return new ReplaceOptions(query.with("allow-empty", true), merges, isIncomplete);
    }

    /** Gives up if the content is not stored within that time, from a second to a week. The name then stays as it was. */
    public ReplaceOptions waitingAtMost(Duration timeout) {
        return new ReplaceOptions(query.with("wait-timeout", timeout), merges, isIncomplete);
    }

    /** If an upload has the content of a kept version, keeps those of its options that the upload leaves empty. */
    public ReplaceOptions merging() {
        return new ReplaceOptions(query, true, isIncomplete);
    }

    /**
     * Marks the version of an upload as incomplete if a condition holds once its files have been sent, for example because {@link
     * org.pinion.client.add.UploadListener#unreadable} was called. Such a version never displaces the newest complete one.
     */
    public ReplaceOptions incompleteIf(BooleanSupplier condition) {
        return new ReplaceOptions(query, merges, condition);
    }
}
