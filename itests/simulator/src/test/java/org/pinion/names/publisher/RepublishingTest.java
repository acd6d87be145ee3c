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
package org.pinion.names.publisher;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.names.RoutingDisabledException;
import org.pinion.toolkit.job.JobRun;

/** Which peer signs and sends records when one of them cannot. */
class RepublishingTest extends NamesFixture {

    private void assertRenewedAt(Peer peer, Object path) {
        Instant expiry = peer.record(path).validUntil();
        skip(Duration.ofHours(5));
        cluster.run(JobRun.TAKEOVER);
        assertThat(peer.record(path).validUntil()).isAfter(expiry.plus(Duration.ofHours(4)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anotherPeerSignsAndSendsWhileADiskIsFull(int full) {
        Object path = first.publish("one").get("path");
        peers.get(full).machine.diskFull = true;
        awaitPings();
        Peer healthy = peers.get((full + 1) % 3);
        assertRenewedAt(healthy, path);
        assertThat(sent)
                .last()
                .extracting(IpnsRecord::validUntil)
                .isEqualTo(healthy.record(path).validUntil());
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void aNameIsSignedEvenIfItsPeerHasNotReceivedIt(int late) {
        Peer publisher = peers.get((late + 1) % 3);
        cluster.recordLog.hold(peers.get(late).machine);
        assertRenewedAt(publisher, publisher.publish("one").get("path"));
    }

    @Test
    void aFullPeerStillSignsOnRequest() {
        cluster.peers.forEach(peer -> peer.trusts = other -> true);
        Object path = first.publish("one").get("path");

        first.machine.diskFull = true;
        awaitPings();
        assertThat(second.publish("two", "replication-min=1", "replication-max=2")
                        .get("path"))
                .isEqualTo(path);
    }

    @Test
    void twoSignersLeaveOneVersionAndOneRecord() {
        Object path = first.publish("one").get("path");
        long sequence = first.record(path).sequence();
        separate(third);
        assertRenewedAt(first, path);
        assertRenewedAt(third, path);
        cluster.partition();

        assertThat(settledPins()).containsOnlyKeys(cid("one"));
        assertThat(third.record(path).bytes()).isEqualTo(first.record(path).bytes());
        assertThat(second.column("sequence", "NameHistory", "name=blog")).containsExactly(Long.toString(sequence));
    }

    @Test
    void aRecordThatDoesNotReachTheNetworkIsAProblemAndAnotherPeerSendsIt() {
        first.outage = new ClusterException(ErrorCode.UNAVAILABLE, "no DHT peer");
        first.publish("one");
        assertThat(sent).isEmpty();
        cluster.run(Duration.ofMinutes(2));
        assertThat(first.machine.problems()).containsExactly("job-failing");
        assertThat(sent).hasSize(1);
    }

    @Test
    void routingThatIsSwitchedOffIsNoProblem() {
        peers.forEach(peer -> peer.outage = new RoutingDisabledException("routing is none"));
        first.publish("one");
        cluster.run(Duration.ofMinutes(3));
        assertThat(peers).allMatch(peer -> peer.machine.problems().isEmpty());

        first.outage = null;
        cluster.run(Duration.ofMinutes(3));
        assertThat(sent).hasSize(1);
    }
}
