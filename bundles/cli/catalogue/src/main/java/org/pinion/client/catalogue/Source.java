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
package org.pinion.client.catalogue;

import java.util.Locale;
import org.pinion.client.command.Option;

/** Where a running peer finds what an argument or an option's value can be, for completion. */
public enum Source {
    /** Nowhere: it can be anything, or is one of the option's words. */
    NONE,
    /** Content: the CIDs and names of pins, and the names of sites. */
    CID,
    /** Names of pins. */
    PIN_NAME,
    /** Ids and names of peers. */
    PEER,
    /** Names of metrics. */
    METRIC,
    /** Types of components. */
    TYPE,
    /** Implementations of the type that stands before. */
    IMPLEMENTATION,
    /** Keys of the configuration. */
    CONFIG_KEY,
    /** Sections of the configuration. */
    CONFIG_SECTION,
    /** Files of the machine that the command runs on. */
    FILE,
    /** IDs of peers, where a name is not accepted. */
    PEER_ID,
    /** Terms of placement rules, such as {@code peer=NAME}. */
    PLACEMENT_TERM,
    /** Names of users. */
    USER,
    /** Names that the cluster publishes. */
    SITE,
    /** Names that the cluster follows. */
    FOLLOW,
    /** Names and CIDs of the pins in the trash. */
    TRASHED,
    /** Names of tokens. */
    TOKEN,
    /** Names of webhooks. */
    WEBHOOK,
    /** Names of background jobs. */
    JOB,
    /** Names of guards. */
    GUARD,
    /** IDs of open invitations. */
    INVITATION,
    /** Names of the tables of records. */
    TABLE,
    /** Folders of the peer's disks. */
    DISK,
    /** IDs of share links. */
    SHARE,
    /** The names of the plugins. */
    PLUGIN,
    /** The names of the buckets. */
    BUCKET,
    /** IDs of the S3 API's access keys. */
    ACCESS_KEY;

    /** The source of an option's values. An option without a format has the source that is usual for its name. */
    public static Source of(Option option) {
        if (!option.format().isEmpty()) {
            return ofFormat(option.format());
        }
        return switch (option.name()) {
            case "name" -> PIN_NAME;
            case "from" -> CID;
            case "allocations", "holder" -> PEER;
            case "require", "exclude" -> PLACEMENT_TERM;
            case "user", "owner" -> USER;
            case "file", "token-file" -> FILE;
            default -> NONE;
        };
    }

    /** The source for the {@code format} of a parameter's schema, such as {@code peer-id}; {@link #NONE} for other formats. */
    public static Source ofFormat(String format) {
        for (Source source : values()) {
            if (source.format().equals(format)) {
                return source;
            }
        }
        return switch (format) {
            case "reference" -> CID;
            case "peers" -> PEER;
            case "upload" -> FILE;
            default -> NONE;
        };
    }

    /** A copy of the option whose values come from this source. */
    public Option completing(Option option) {
        return option.withFormat(format());
    }

    private String format() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
