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
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.names.ResolvedName;

/** Following a foreign name. */
class FollowingTest extends NamesFixture {
    private static final Duration TTL = Duration.ofSeconds(30);

    private final PrivateKey key = PrivateKey.generate(KeyType.ED25519);
    private final IpfsPath name = IpnsNames.path(PeerId.of(key));

    private void pointTo(String content, long sequence) {
        String path = "/ipfs/" + cid(content);
        IpnsRecord record = IpnsRecord.create(key, path, sequence, Instant.parse("2030-01-01T00:00:00Z"), TTL);
        foreignNames.put(name.toString(), new ResolvedName(IpfsPath.parse(path), TTL, List.of(name), List.of(record)));
    }

    private void change(String content, long sequence) {
        pointTo(content, sequence);
        cluster.run(TTL.plusSeconds(2));
    }

    private void follow(int keep) {
        pointTo("one", 1);
        third.call("FollowStart", "name=" + name, "keep=" + keep);
        cluster.run(Duration.ofSeconds(2));
    }

    private void assertLive(String content) {
        assertThat(second.column("cid", "FollowList"))
                .containsExactly(cid(content).toString());
    }

    @Test
    @Tag("slow")
    void onePeerPollsByTheTtlAndAnotherTakesOver() {
        follow(2);
        lookups = 0;
        cluster.run(TTL.multipliedBy(4));
        assertThat(lookups).isEqualTo(4);

        first.stop();
        change("two", 2);
        change("three", 3);
        assertLive("three");
        assertThat(settledPins()).containsOnlyKeys(cid("two"), cid("three"));

        second.call("FollowStop", "name=" + name);
        change("four", 4);
        assertThat(settledPins()).isEmpty();
        skip(Duration.ofDays(8));
        cluster.run(Duration.ofHours(1));
        assertThat(second.records().tables()).isSubsetOf("members");
    }

    @Test
    void theOldVersionGoesOnlyWhenANewOneIsReplicated() {
        follow(1);
        cluster.content.withdrawn.addAll(List.of(cid("two"), cid("three"), cid("four")));
        change("two", 2);
        change("three", 3);
        change("four", 4);
        assertLive("one");
        assertThat(settledPins()).containsOnlyKeys(cid("one"), cid("two"), cid("four"));
        assertThat(first.machine.problems()).containsExactly("follow-failing");

        cluster.content.withdrawn.remove(cid("four"));
        cluster.run(Duration.ofSeconds(3));
        assertThat(settledPins()).containsOnlyKeys(cid("four"));
        assertThat(first.machine.problems()).isEmpty();
    }

    @Test
    void anOlderRecordIsIgnoredAlsoByTheNextPeer() {
        follow(1);
        change("one", 7);
        first.stop();
        change("old", 6);
        assertLive("one");
        assertThat(settledPins()).containsOnlyKeys(cid("one"));
    }

    @Test
    void theNewerRecordWinsAfterAPartition() {
        follow(3);
        third.stop();
        change("three", 3);
        separate(third);
        pointTo("two", 2);
        third.start("");
        awaitPings();
        cluster.run(Duration.ofSeconds(3));
        assertThat(third.column("cid", "FollowList")).containsExactly(cid("two").toString());

        cluster.partition();
        deliver();
        assertLive("three");
    }

    @Test
    void aNameThatStopsResolvingKeepsItsContentAndIsAProblem() {
        follow(1);
        foreignNames.clear();
        cluster.run(Duration.ofMinutes(1));
        assertThat(settledPins()).containsOnlyKeys(cid("one"));
        assertThat(first.machine.problems()).containsExactly("follow-failing");
        assertThat(third.column("message", "FollowList")).containsExactly("no such record");

        pointTo("one", 1);
        cluster.run(Duration.ofMinutes(2));
        assertThat(third.column("state", "FollowList")).containsExactly("current");
    }

    @Test
    void aHigherLimitDoesNotBringBackReleasedVersions() {
        follow(3);
        change("two", 2);
        first.call("FollowStart", "name=" + name, "keep=1");
        first.call("FollowStart", "name=" + name, "keep=3");
        change("three", 3);
        cluster.run(Duration.ofMinutes(2));

        assertThat(settledPins()).containsOnlyKeys(cid("two"), cid("three"));
    }

    @Test
    void aFollowAndANameShareAPin() {
        follow(1);
        first.publish("one", "keep=1");
        first.publish("two");
        assertThat(settledPins()).containsKey(cid("one"));
    }

    @Test
    void badNamesAreRefused() {
        assertThatThrownBy(() -> first.call("FollowStart", "name=/ipns/example.org/docs"))
                .hasMessageContaining("a key or a domain");
        assertThatThrownBy(() -> first.call("FollowStart", "name=/ipfs/" + cid("one")))
                .hasMessageContaining("a key or a domain");
        assertThatThrownBy(() -> first.call("FollowStart", "name=/ipns/Example.org."))
                .hasMessage("no such record");
        assertThatThrownBy(() -> first.call("FollowStop", "name=example.org"))
                .hasMessageContaining("/ipns/example.org is not followed");
        assertThat(first.records().tables()).isSubsetOf("members");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void aPeerThatIsCutOffDoesNotLowerTheNumberOfVersions(boolean knowsTheFollow) {
        if (knowsTheFollow) {
            follow(1);
        }
        separate(third);
        pointTo("one", 1);
        first.call("FollowStart", "name=" + name, "keep=6");
        List<String> contents = List.of("one", "two", "three", "four", "five");
        contents.forEach(content -> change(content, 1 + contents.indexOf(content)));

        third.call("FollowStart", "name=" + name);
        change("six", 6);
        cluster.partition();
        cluster.run(Duration.ofMinutes(2));
        assertThat(settledPins()).hasSize(6);

        change("seven", 7);
        assertThat(settledPins()).hasSize(6).doesNotContainKey(cid("one"));
    }
}
