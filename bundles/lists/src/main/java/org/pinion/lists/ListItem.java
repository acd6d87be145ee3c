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
package org.pinion.lists;

import java.util.SortedMap;
import java.util.TreeMap;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.PinOptions;

/** One item of a list of CIDs. */
public sealed interface ListItem {
    /** The line on which the item begins, from 1. Items of a JSON array can share a line. */
    long line();

    /**
     * Content to pin or unpin.
     *
     * @param line the line, from 1
     * @param path the content; usually a bare CID
     * @param options what the list says about it; an option that it does not give is empty or 0
     * @param hasMode whether the list gives the mode, which has no empty value
     * @param isPinJson whether the line is one CID or pin in the JSON of the REST API, which describes a pin completely
     */
    record Entry(long line, IpfsPath path, PinOptions options, boolean hasMode, boolean isPinJson) implements ListItem {
        /** The options, with each one that the list does not give taken from the defaults. Metadata is merged by key. */
        public PinOptions withDefaults(PinOptions defaults) {
            if (defaults.equals(PinOptions.NONE)) {
                return options;
            }
            SortedMap<String, String> metadata = new TreeMap<>(defaults.metadata());
            metadata.putAll(options.metadata());
            PinOptions copies = options.withFallbackReplication(defaults.replicationMin(), defaults.replicationMax());
            return new PinOptions(
                    copies.replicationMin(),
                    copies.replicationMax(),
                    options.name().isEmpty() ? defaults.name() : options.name(),
                    hasMode ? options.mode() : defaults.mode(),
                    options.shardSize() == 0 ? defaults.shardSize() : options.shardSize(),
                    options.userAllocations().isEmpty() ? defaults.userAllocations() : options.userAllocations(),
                    options.expireAt() == null ? defaults.expireAt() : options.expireAt(),
                    metadata,
                    options.pinUpdate() == null ? defaults.pinUpdate() : options.pinUpdate(),
                    options.origins().isEmpty() ? defaults.origins() : options.origins());
        }
    }

    /** Why an item is not meant. */
    enum SkipReason {
        /** An indirect pin of {@code ipfs pin ls}: a block that another pin of the list covers. */
        INDIRECT,
        /** The export says that the pin was removed. */
        UNPINNED,
        /** Other fields were chosen. */
        NOT_CHOSEN
    }

    /**
     * A CID that is certainly not meant.
     *
     * @param line the line, from 1
     * @param reason why not
     */
    record Skipped(long line, SkipReason reason) implements ListItem {}

    /**
     * A CID that may be meant, and is used only if its field is chosen.
     *
     * @param line the line, from 1
     * @param path the content
     * @param field its name for {@link ListSelection#fields}
     */
    record LeftOut(long line, IpfsPath path, String field) implements ListItem {}

    /**
     * Follows the items of a list that is only a part of an export.
     *
     * @param line the line on which the last page begins
     * @param evidence a message for the user
     */
    record Incomplete(long line, String evidence) implements ListItem {}

    /**
     * A line that cannot be used.
     *
     * @param line the line, from 1
     * @param reason a message for the user; it says so if the rest of the list could not be read either
     */
    record Invalid(long line, String reason) implements ListItem {}
}
