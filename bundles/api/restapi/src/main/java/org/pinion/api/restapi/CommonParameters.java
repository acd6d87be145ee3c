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

import static org.pinion.spi.endpoint.ApiSchema.BOOLEAN;
import static org.pinion.spi.endpoint.ApiSchema.INTEGER;
import static org.pinion.spi.endpoint.ApiSchema.STRING;
import static org.pinion.spi.endpoint.ApiSchema.TIME;
import static org.pinion.spi.endpoint.ApiSchema.choice;
import static org.pinion.spi.endpoint.Parameter.query;

import java.util.List;
import java.util.Map;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.http.internal.PinParameters;

/** The parameters that several built-in endpoints declare. */
final class CommonParameters {
    static final Parameter HASH = Parameter.path("hash", "A CID");
    static final Parameter LOCAL = query("local", BOOLEAN, "Only this peer instead of all peers");

    /** It is empty for a pin without a name. */
    static final Parameter PIN_NAME = query("name", STRING, "The name of the pin");

    /** The empty name selects the pins without one. */
    static final Parameter EXACT_NAME = query("name", STRING, "Only pins with exactly this name (Pinion)");

    private static final ApiSchema METADATA = ApiSchema.mapOf(STRING)
            .with("propertyNames", Map.of("pattern", "^meta-."))
            .named("MetadataParameters");

    /** What {@link PinParameters#options} reads. */
    static final List<Parameter> PIN_OPTIONS = List.of(
            PIN_NAME,
            query("mode", choice("recursive", "direct"), "Any other value means recursive"),
            query("replication", INTEGER, "Sets both replication factors"),
            query("replication-min", INTEGER, "The minimum number of replicas; 0 = default, -1 = every peer"),
            query("replication-max", INTEGER, "The maximum number of replicas; 0 = default, -1 = every peer"),
            query("shard-size", INTEGER.with("minimum", 0), "The size of a shard in bytes"),
            query("user-allocations", ApiSchema.PEERS, "Preferred peers, separated by commas"),
            query("require", STRING, "Only peers with TAG=VALUE or peer=NAME, separated by commas (Pinion)"),
            query("exclude", STRING, "No peers with TAG=VALUE or peer=NAME, separated by commas (Pinion)"),
            query("spread", STRING, "The tag to spread the copies over (Pinion)"),
            query("expire-at", TIME, "When the pin expires"),
            query("expire-in", STRING, "How long until the pin expires, such as 1h30m; at least 1s"),
            query("meta", METADATA, "Metadata: one parameter meta-KEY=VALUE for each entry"),
            query("pin-update", ApiSchema.CID, "The pin that this one updates"),
            query("origins", STRING, "Addresses of IPFS nodes that have the content, with /p2p/, separated by commas"));

    /** What {@link Listing#of} reads. */
    static final List<Parameter> LISTING = List.of(
            query("limit", INTEGER.with("minimum", 1).with("maximum", 1_000_000), "The size of the page (Pinion)"),
            query("after", Schemas.CID, "The last CID of the previous page (Pinion)"),
            EXACT_NAME,
            query("name-prefix", STRING, "Only pins whose name starts with this (Pinion)"),
            query("meta", METADATA, "Only pins with this metadata: one parameter meta-KEY=VALUE each (Pinion)"),
            query("created-after", TIME, "Only pins created at or after this time (Pinion)"),
            query("created-before", TIME, "Only pins created before this time (Pinion)"),
            query(
                    "owner",
                    STRING,
                    "Only the pins of an owner: operator, request:USER, version:NAME, name:NAME, follow:PATH, or a kind such as name (Pinion)"),
            query(
                    "except-owner",
                    STRING,
                    "Leaves out the pins whose owners are all of this kind, such as object (Pinion)"),
            query("type", STRING, "Only these pin types, separated by commas (Pinion)"));

    private CommonParameters() {}
}
