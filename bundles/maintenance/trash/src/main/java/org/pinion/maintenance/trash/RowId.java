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
package org.pinion.maintenance.trash;

import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.owner.OwnerId;
import org.pinion.toolkit.claim.Claim;

/** Names one ended claim in {@code trash ls} and {@code trash restore}, as {@code CID:KIND:ID}. */
record RowId(Cid cid, OwnerId owner) {
    static RowId of(Claim claim) {
        return new RowId(claim.cid(), claim.id());
    }

    static RowId parse(String text) {
        String[] parts = text.split(":", 3);
        String refusal = "\"" + text + "\" is not the ID of a row; \"trash ls --enc json\" shows those";
        if (parts.length < 3) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, refusal);
        }
        try {
            return new RowId(Cid.parse(parts[0]), new OwnerId(parts[1], parts[2]));
        } catch (IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, refusal, e);
        }
    }

    @Override
    public String toString() {
        return cid + ":" + owner;
    }
}
