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

import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.SelfService;

/** Users publish names of their own. Alice uses the first peer, a user of an issuer the second, and the operator the third. */
class UserNamesTest extends NamesFixture {
    private static final String BOB = "oidc:bob@alice";

    @BeforeEach
    void signIn() {
        first.caller = Caller.user("alice", Role.OWN, "token");
        second.caller = Caller.user(BOB, Role.OWN, "oidc");
        allow(1);
    }

    private void allow(int names) {
        peers.forEach(
                peer -> peer.machine.process().services.put(SelfService.class, new SelfService(false, false, names)));
    }

    @Test
    void oneLabelGivesEachUserTheirOwnNameAlsoInAPartition() {
        third.publish("the operator's");
        separate(first);
        Object hers = first.publish("hers").get("path");
        Map<?, ?> his = second.publish("his");
        cluster.partition();
        cluster.settle();

        assertThat(his.get("hint")).isNull();
        assertThat(third.column("name", "NameList")).containsExactly("blog", "blog@alice", "blog@" + BOB);
        assertThat(third.target()).contains("/ipfs/" + cid("the operator's"));
        assertThat(first.column("path", "NameList")).containsExactly(hers.toString());
        assertThat(first.field("cid", "NameGet", "name=blog"))
                .isEqualTo(cid("hers").toString());
        for (String operation :
                List.of("NameGet", "NameHistory", "NameRollback", "NameRemove", "NameUpload", "NamePublish")) {
            assertThatThrownBy(() -> first.call(operation, "name=blog@" + BOB)).hasMessageContaining("no access");
        }
    }

    @Test
    void contentThatTwoUsersPublishStaysUntilBothHaveRemovedIt() {
        first.publish("same");
        second.publish("same");

        first.call("NameRemove", "name=blog");
        assertThat(settledPins()).containsOnlyKeys(cid("same"));
        third.call("NameRemove", "name=blog@" + BOB);
        assertThat(settledPins()).isEmpty();
    }

    @Test
    void namesRunningPublishesAndBytesAreLimited() {
        List<Cursor<?>> running =
                Stream.of("a", "b", "c", "d").<Cursor<?>>map(first::begin).toList();
        assertThatThrownBy(() -> first.begin("e")).hasMessageContaining("4 publishes of alice are running");
        running.subList(1, 4).forEach(Cursor::close);
        assertThatThrownBy(() -> first.begin("e", "name=docs")).hasMessageContaining("1 of 1 allowed names");
        running.get(0).close();
        for (int i = 0; i < 10; i++) {
            first.begin("e", "name=site" + i).close();
        }
        assertThatThrownBy(() -> first.begin("e", "name=docs")).hasMessageContaining("11 different names");

        third.call("SetQuota", "user=alice", "bytes=1");
        assertThatThrownBy(() -> first.publish("large")).hasMessageContaining("the quota of alice is exceeded");
    }

    @Test
    void theRoleAddPublishesOnlyTheNameOfItsTokenAndOnlyWhileThePolicyAllowsIt() {
        second.caller = Caller.user("alice", Role.ADD, "token");
        assertThatThrownBy(() -> second.publish("one")).hasMessageContaining("no access");
        second.caller =
                new Caller(Caller.Kind.USER, "alice", Role.ADD, "token", Map.of(Caller.PUBLISH_NAME, "blog@alice"));
        assertThat(second.publish("one").get("name")).isEqualTo("blog@alice");
        assertThatThrownBy(() -> second.publish("one", "name=docs@alice")).hasMessageContaining("no access");

        allow(0);

        assertThatThrownBy(() -> second.publish("two")).hasMessageContaining("config set access.selfservice.names");
        assertThatThrownBy(() -> first.publish("two", "name=docs"))
                .hasMessageContaining("config set access.selfservice.names");
        first.call("NameRemove", "name=blog");
        assertThat(settledPins()).isEmpty();
    }
}
