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
import static org.pinion.spi.endpoint.ApiSchema.OBJECT;
import static org.pinion.spi.endpoint.ApiSchema.STRING;
import static org.pinion.spi.endpoint.ApiSchema.TIME;
import static org.pinion.spi.endpoint.ApiSchema.arrayOf;
import static org.pinion.spi.endpoint.ApiSchema.choice;
import static org.pinion.spi.endpoint.ApiSchema.mapOf;
import static org.pinion.spi.endpoint.ApiSchema.oneOf;

import org.pinion.spi.endpoint.ApiSchema;

/** The schemas that the built-in endpoints read, and those of responses for which there is no record. */
final class Schemas {
    static final ApiSchema CID = STRING.describedAs("A CID; responses have version 0 in base58 and version 1 in base32")
            .named("Cid");
    static final ApiSchema PEER_ID = STRING.named("PeerId");
    static final ApiSchema MULTIADDR = STRING.named("Multiaddr");
    private static final ApiSchema PEER_IDS = arrayOf(PEER_ID).orNull();
    private static final ApiSchema ADDRESSES = arrayOf(MULTIADDR).orNull();
    private static final ApiSchema METADATA = mapOf(STRING).orNull();
    static final ApiSchema VERSION = OBJECT.field("version", STRING).named("Version");
    static final ApiSchema PEER_ADD = OBJECT.field("peer_id", PEER_ID).named("PeerAdd");
    static final ApiSchema REPLACED = mapOf(STRING)
            .describedAs("With report=true: the former values of the replaced options")
            .named("ReplacedOptions");
    static final ApiSchema PIN = OBJECT.field("replication_factor_min", INTEGER)
            .field("replication_factor_max", INTEGER)
            .field("name", STRING)
            .field("mode", choice("recursive", "direct"))
            .field("shard_size", INTEGER)
            .field("user_allocations", PEER_IDS)
            .field("expire_at", TIME)
            .field("metadata", METADATA)
            .field("pin_update", CID.orNull())
            .field("origins", ADDRESSES)
            .field("cid", CID)
            .field("type", choice("pin", "meta-pin", "clusterdag-pin", "shard-pin", "bad-type"))
            .field("allocations", PEER_IDS)
            .field("max_depth", INTEGER)
            .field("reference", CID.orNull())
            .field("timestamp", TIME)
            .optionalField(
                    "size", INTEGER.orNull().describedAs("With size=true: the bytes of one copy; null if unknown"))
            .optionalField("size_estimated", BOOLEAN)
            .optionalField("replaced", REPLACED)
            .optionalField("privacy", STRING.describedAs("In an export: private, or the fingerprint of a swarm key"))
            .named("Pin");
    static final ApiSchema TOKEN = OBJECT.field("token", STRING).named("Token");
    static final ApiSchema BULK_ITEM = oneOf(
                    CID,
                    OBJECT.field("cid", CID)
                            .optionalField("name", STRING)
                            .optionalField("mode", STRING)
                            .optionalField("replication_factor_min", INTEGER)
                            .optionalField("replication_factor_max", INTEGER)
                            .optionalField("shard_size", INTEGER)
                            .optionalField("user_allocations", PEER_IDS)
                            .optionalField("expire_at", TIME)
                            .optionalField("expire_in", STRING)
                            .optionalField("metadata", METADATA)
                            .optionalField("pin_update", CID.orNull())
                            .optionalField("origins", ADDRESSES)
                            .named("BulkPinOptions"))
            .describedAs(
                    "A CID as a JSON string, or an object with a CID and pin options. The body can also be plain text, CSV or a JSON document")
            .named("BulkItem");

    private Schemas() {}
}
