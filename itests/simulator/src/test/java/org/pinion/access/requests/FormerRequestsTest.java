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

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.nio.ByteBuffer;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.state.ProtobufPinCodec;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;

/** The rows of 0.4.0. */
class FormerRequestsTest extends RequestRecordsFixture {
    private byte[] encode(Request request) {
        return request.encode(new ProtobufPinCodec());
    }

    private void storeEnd(Request request) {
        byte[] value = ByteBuffer.allocate(Long.BYTES + encode(request).length)
                .putLong(now().getEpochSecond())
                .put(encode(request))
                .array();
        stored.put("request-ends", "00/" + RequestRecords.claimKey(request.cid(), request.version()), value);
    }

    private Claim endOf(Request request) {
        return kind.present(records.table()
                .end(RequestRecords.claimKey(request.cid(), request.version()))
                .orElseThrow());
    }

    @Test
    void theLargestRequestAndAUsersOwnUnpinAreConverted() {
        Request large = request("alice", 1)
                .withOptions(PinOptions.builder()
                        .name("\"".repeat(59_900))
                        .mode(PinMode.DIRECT)
                        .build());
        Request unpinned = request("alice", 2);
        Request removed = request("alice", 3);
        stored.put("requests", large.key(), encode(large));
        storeEnd(unpinned);
        storeEnd(removed);
        byte[] note = ByteBuffer.allocate(3 * Long.BYTES)
                .putLong(now().toEpochMilli())
                .putLong(500)
                .putLong(unpinned.version())
                .array();
        stored.put("user-unpins", "alice/" + Request.prefix(unpinned.cid()), note);

        startLedger();
        runAfter(Duration.ZERO);

        assertThat(stored.tables()).doesNotContain("requests", "request-ends", "user-unpins");
        assertThat(records.of(cid(1))).containsExactly(large);
        assertThat(services.rows().usage("alice").pins()).isEqualTo(1);
        assertThat(endOf(unpinned))
                .extracting(Claim::bytes, claim -> claim.end().reason())
                .containsExactly(500L, ClaimEnd.Reason.DELETED);
        assertThat(endOf(removed).end().reason().isUsersOwn()).isFalse();
    }
}
