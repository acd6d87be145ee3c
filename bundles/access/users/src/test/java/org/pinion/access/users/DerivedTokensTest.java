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
package org.pinion.access.users;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.access.users.UsersPeer.SHELL;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.internal.SelfService;

/** Users create tokens within the limits of their own. */
class DerivedTokensTest {
    private final UsersPeer peer = new UsersPeer();
    private final SelfServiceComponent policy =
            new SelfServiceComponent(peer.services.context(), Map.of("tokens", true, "restore", false, "names", 1));
    private Caller laptop;

    @BeforeEach
    void addAlice() {
        peer.addUser("alice");
        laptop = peer.authenticate(peer.createToken("alice", "own", "laptop", "expire-in=2h"));
    }

    private String derive(Caller parent, String parameters) {
        return peer.column("token", parent, "TokenCreate", ("name=ci role=add " + parameters).split(" "))
                .get(0);
    }

    @Test
    void aDerivedTokenBelongsToItsUserAndExpiresWithItsParent() {
        String token = derive(laptop, "publish=blog");

        Caller ci = peer.authenticate(token);
        assertThat(ci.user()).isEqualTo("alice");
        assertThat(ci.attributes()).containsEntry(Caller.PUBLISH_NAME, "blog@alice");
        assertThat(peer.column("parent", ci, "TokenList"))
                .containsExactly(laptop.attributes().get(SelfService.TOKEN_ID));
        assertThat(peer.column("name", laptop, "TokenList")).containsExactly("ci", "laptop");
        peer.time.advance(Duration.ofMinutes(121));
        assertThatThrownBy(() -> peer.authenticate(token)).hasMessageContaining("expired");
    }

    @Test
    void theUserIsToldWhenADerivedTokenEnds() {
        Caller lasting = peer.authenticate(peer.createToken("alice", "own", "desktop"));

        assertThat(peer.column("hint", laptop, "TokenCreate", "name=a", "role=add")
                        .get(0))
                .contains("ends with the token laptop of alice, at ");
        assertThat(peer.column("hint", lasting, "TokenCreate", "name=b", "role=add")
                        .get(0))
                .contains("ends with the token desktop of alice.");
    }

    @Test
    void aTokenIsRefusedUntilTheRecordOfItsUserHasArrived() {
        String token = derive(laptop, "name=early");
        UsersPeer other = new UsersPeer();

        other.receive(peer.export().stream()
                .filter(row -> !row.table().equals("users"))
                .toList());
        assertThatThrownBy(() -> other.authenticate(token)).hasMessageContaining("has not reached this peer yet");

        other.receive(peer.export());
        assertThat(other.authenticate(token).user()).isEqualTo("alice");
    }

    @Test
    void whatExceedsTheParentIsRefused() {
        Map.of(
                        "role=manage",
                        "choose a lower role",
                        "all-pins=true",
                        "leave out --all-pins",
                        "expire-in=3h",
                        "must be shorter",
                        "user=bob",
                        "for other users",
                        "publish=blog@bob",
                        "cannot publish",
                        "publish=blog@bob@alice",
                        "cannot publish")
                .forEach((parameter, reason) ->
                        assertThatThrownBy(() -> derive(laptop, parameter)).hasMessageContaining(reason));
        assertThat(peer.column("name", SHELL, "TokenList")).containsExactly("laptop");
    }

    @Test
    void aLimitToOneNameIsInheritedAndSeeingANameDoesNotGrantIt() {
        Caller editor = peer.authenticate(peer.createToken("alice", "own", "editor", "publish=docs"));
        Caller monitor = peer.authenticate(peer.createToken("alice", "own", "monitor", "all-pins=true"));

        assertThatThrownBy(() -> derive(editor, "publish=blog")).hasMessageContaining("cannot publish");
        assertThatThrownBy(() -> derive(monitor, "publish=docs")).hasMessageContaining("cannot publish");
        assertThat(peer.authenticate(derive(editor, "role=own")).attributes())
                .containsEntry(Caller.PUBLISH_NAME, "docs");
    }

    @Test
    void onlyATokenFromAnAdministratorCreatesOrRevokesOthers() {
        Caller derived = peer.authenticate(derive(laptop, "role=own"));

        for (Caller caller : List.of(derived, Caller.user("oidc:ada", Role.OWN, "oidc"))) {
            assertThatThrownBy(() -> derive(caller, "name=more"))
                    .hasMessageContaining("that an administrator has created");
        }
        assertThatThrownBy(() -> peer.call(derived, "TokenRevoke", "name=laptop"))
                .hasMessageContaining("there is no token");
    }

    @Test
    void aRevocationEndsWhatItsTokenCreatesMeanwhileAtAnotherPeer() {
        derive(laptop, "name=early");
        UsersPeer other = new UsersPeer();
        other.receive(peer.export());
        assertThat(other.column("message", SHELL, "TokenRevoke", "name=laptop").get(0))
                .endsWith("has ended with it:\n  token early of alice");
        String late = derive(laptop, "name=late");
        peer.authenticate(late);
        List<ClusterRecord> backup = peer.export();

        peer.receive(other.export());
        peer.receive(backup);

        assertThatThrownBy(() -> peer.authenticate(late))
                .hasMessageContainingAll(
                        "or the one that created it, has been revoked", "its user can create a new one");
        assertThat(peer.call(SHELL, "TokenList")).isEmpty();
    }

    @Test
    void aRunningRequestOfARemovedUserCreatesNoTokenForTheirSuccessor() {
        peer.call(SHELL, "UserRemove", "name=alice");
        peer.call(SHELL, "UserAdd", "name=alice", "reuse-name=true");

        assertThatThrownBy(() -> peer.authenticate(derive(laptop, ""))).hasMessageContaining("has been revoked");
    }

    @Test
    void withoutThePolicyNoTokenIsCreatedAndExistingOnesStay() {
        String token = derive(laptop, "");
        policy.close();

        assertThatThrownBy(() -> derive(laptop, "name=more"))
                .hasMessageContaining("config set access.selfservice.tokens true");
        assertThat(peer.authenticate(token).role()).isEqualTo(Role.ADD);
    }

    @Test
    void theRecordLacksTheHashThatAnEarlierReleaseReads() {
        byte[] stored =
                peer.records.get("tokens", TokenText.id(derive(laptop, ""))).orElseThrow();

        assertThat(RecordFields.decode(stored)).containsKey("parent").doesNotContainKey("sha256");
    }

    @Test
    void oneTokenCreatesABoundedNumber() {
        String id = TokenText.id(derive(laptop, ""));
        byte[] stored = peer.records.get("tokens", id).orElseThrow();
        for (int i = 1; i < TokenParent.MAX_DERIVED; i++) {
            peer.records
                    .put("tokens", TokenText.idPrefix("alice") + "%012x".formatted(i), stored)
                    .toCompletableFuture()
                    .join();
        }

        assertThatThrownBy(() -> derive(laptop, "name=more")).hasMessageContaining("which is the limit");
    }
}
