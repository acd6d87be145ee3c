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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;

final class TokensTest {
    private static final String INITIAL = "5e".repeat(32);

    private final UsersPeer peer = new UsersPeer();
    private final UsersPeer other = new UsersPeer();

    TokensTest() {
        peer.addUser("alice");
        peer.addUser("bob");
    }

    private static void assertRefused(UsersPeer at, String token, String reason) {
        assertThatThrownBy(() -> at.authenticate(token))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAUTHORIZED))
                .hasMessageContaining(reason);
    }

    @Test
    void aTokenGrantsItsRoleAndAttributesAndOnlyItsHashIsStored() {
        String token = peer.createToken("alice", "add", "ci", "all-pins=true", "publish=blog");

        Caller caller = peer.authenticate(token);

        assertThat(token).matches("pinion_[0-9a-f]{20}_[0-9a-f]{64}");
        assertThat(List.of(caller.kind(), caller.user(), caller.role(), caller.credential()))
                .isEqualTo(List.of(Caller.Kind.USER, "alice", Role.ADD, "token ci"));
        assertThat(caller.attributes())
                .containsEntry(Caller.ALL_PINS, "true")
                .containsEntry(Caller.PUBLISH_NAME, "blog");
        String secret = token.substring(token.lastIndexOf('_') + 1);
        assertThat(peer.export())
                .noneMatch(record -> new String(record.value(), StandardCharsets.UTF_8).contains(secret));
        assertThat(peer.call(SHELL, "TokenList").toString())
                .doesNotContain(secret)
                .doesNotContain("sha256");
    }

    @Test
    void truncatedForgedForeignAndExpiredTokensAreRefusedWithTheReason() {
        String token = peer.createToken("alice", "own", "laptop", "expire-in=1h");
        String forged = token.substring(0, token.lastIndexOf('_') + 1) + "0".repeat(64);
        other.addUser("alice");
        peer.authenticate(token);

        assertRefused(peer, token.substring(0, 50), "50 characters instead of 92");
        assertRefused(peer, forged, "unknown");
        assertRefused(peer, "pinion_" + "\uD800".repeat(85), "unknown");
        assertRefused(peer, other.createToken("alice", "admin", "laptop"), "another cluster");
        assertThat(peer.component.authenticate("a.b.c", peer.request)).isEmpty();
        peer.time.advance(Duration.ofMinutes(61));
        assertRefused(peer, token, "expired at");
        assertRefused(peer, forged, "unknown");
    }

    @Test
    void aRevocationEndsACachedTokenAndSurvivesTheImportOfOlderRecords() {
        String token = peer.createToken("alice", "own", "laptop");
        List<ClusterRecord> backup = peer.export();
        peer.authenticate(token);

        peer.call(SHELL, "TokenRevoke", "name=laptop");
        assertRefused(peer, token, "revoked");
        peer.receive(backup);

        assertRefused(peer, token, "revoked");
        assertThat(peer.call(SHELL, "TokenList")).isEmpty();
        assertThat(peer.column("state", SHELL, "TokenList", "all=true")).containsExactly("revoked");
        assertThat(peer.authenticate(peer.createToken("alice", "read", "laptop"))
                        .role())
                .isEqualTo(Role.READ);
    }

    @Test
    void removingAUserAlsoRevokesATokenThatWasCreatedAcrossAPartition() {
        other.receive(peer.export());
        String late = other.createToken("alice", "own", "late");

        peer.call(SHELL, "UserRemove", "name=alice");
        peer.receive(other.export());
        other.receive(peer.export());

        assertRefused(peer, late, "revoked");
        assertRefused(other, late, "revoked");
        assertThat(other.column("name", SHELL, "UserList")).containsExactly("bob");
    }

    @Test
    void theNameOfARemovedUserIsReusedOnlyOnRequestAndWithoutTheOldTokens() {
        String old = peer.createToken("alice", "own", "laptop");
        List<ClusterRecord> backup = peer.export();
        peer.call(SHELL, "UserRemove", "name=alice");
        assertThat(peer.component.wasRemoved("alice")).isTrue();

        assertThatThrownBy(() -> peer.addUser("alice")).hasMessageContaining("--reuse-name");
        peer.call(SHELL, "UserAdd", "name=alice", "reuse-name=true");
        String fresh = peer.createToken("alice", "own", "laptop");
        peer.receive(backup);

        assertRefused(peer, old, "revoked");
        assertThat(peer.authenticate(fresh).user()).isEqualTo("alice");
        assertThat(peer.component.wasRemoved("alice")).isFalse();
        assertThat(peer.column("tokens", SHELL, "UserList")).containsExactly("1", "0");
    }

    @Test
    void aUserWhoIsAddedOnBothSidesOfAPartitionKeepsTheTokensOfBoth() {
        other.addUser("alice");
        String here = peer.createToken("alice", "own", "ci");
        String there = other.createToken("alice", "own", "ci");
        peer.receive(other.export());
        peer.authenticate(here);

        assertThatThrownBy(() -> peer.call(SHELL, "TokenRevoke", "name=ci", "user=alice"))
                .hasMessageContainingAll("2 tokens are named ci", TokenText.id(here), "none was revoked");
        peer.call(SHELL, "TokenRevoke", "name=" + TokenText.id(here));

        assertRefused(peer, here, "revoked");
        assertThat(peer.authenticate(there).user()).isEqualTo("alice");
    }

    @Test
    void aNameThatTwoUsersHaveNeedsTheUser() {
        String alices = peer.createToken("alice", "add", "ci");
        String bobs = peer.createToken("bob", "add", "ci");

        assertThatThrownBy(() -> peer.call(SHELL, "TokenRevoke", "name=ci")).hasMessageContaining("add --user");
        peer.call(SHELL, "TokenRevoke", "name=ci", "user=bob");

        assertRefused(peer, bobs, "revoked");
        assertThat(peer.authenticate(alices).user()).isEqualTo("alice");
    }

    @Test
    void aWeakTokenNeitherSeesNorRevokesStrongerOnesOrThoseOfOthers() {
        peer.createToken("alice", "admin", "root");
        peer.createToken("alice", "read", "monitor", "all-pins=true");
        peer.createToken("alice", "add", "site", "publish=blog");
        peer.createToken("alice", "read", "viewer");
        peer.createToken("bob", "read", "bobs");
        Caller ci = peer.authenticate(peer.createToken("alice", "add", "ci"));
        Caller laptop = peer.authenticate(peer.createToken("alice", "own", "laptop"));

        assertThat(peer.column("name", ci, "TokenList")).containsExactly("ci", "viewer");
        for (String hidden : List.of("root", "monitor", "site", "bobs", "absent")) {
            assertThatThrownBy(() -> peer.call(laptop, "TokenRevoke", "name=" + hidden))
                    .hasMessageContaining("there is no token");
        }
        assertThatThrownBy(() -> peer.call(laptop, "TokenList", "user=bob"))
                .hasMessageContaining("only administrators");
        assertThatThrownBy(() -> peer.call(laptop, "TokenCreate", "user=alice", "role=read", "name=x"))
                .hasMessageContaining("users cannot create tokens");
        assertThatThrownBy(() -> peer.call(ci, "TokenRevoke", "name=viewer")).hasMessageContaining("only itself");
        peer.call(ci, "TokenRevoke", "name=ci");
        peer.call(laptop, "TokenRevoke", "name=viewer");

        assertThat(peer.column("name", SHELL, "TokenList"))
                .containsExactly("laptop", "monitor", "root", "site", "bobs");
    }

    @Test
    void theLastAdministratorCannotLockThemselvesOutWithoutForce() {
        String token = peer.createToken("alice", "admin", "root");
        Caller root = peer.authenticate(token);

        assertThatThrownBy(() -> peer.call(root, "TokenRevoke", "name=root"))
                .hasMessageContaining("last token with the role admin");
        assertThatThrownBy(() -> peer.call(root, "UserRemove", "name=alice")).hasMessageContaining("--force");
        Caller second = peer.authenticate(peer.createToken("bob", "admin", "second"));
        peer.call(root, "TokenRevoke", "name=root");
        peer.call(second, "UserRemove", "name=bob", "force=true");

        assertThat(peer.call(SHELL, "TokenList")).isEmpty();
    }

    @Test
    void theFirstTokenSwitchesAuthenticationOnAlsoAfterARestart() {
        assertThat(peer.component.isInUse()).isFalse();

        Map<?, ?> first = peer.call(SHELL, "TokenCreate", "user=alice", "role=add", "name=ci")
                .get(0);
        assertThat(String.valueOf(first.get("hint")))
                .contains("authentication is now on", "ipfs-cluster-service shell");
        assertThat(peer.column("hint", SHELL, "TokenCreate", "user=bob", "role=add", "name=ci")
                        .get(0))
                .doesNotContain("now on");
        String token = String.valueOf(first.get("token"));
        peer.restart();
        assertThat(peer.component.isInUse()).isTrue();
        assertThat(peer.component.mayBlock(token)).isTrue();
        peer.authenticate(token);
        assertThat(peer.component.mayBlock(token)).isFalse();
        peer.services.remove(ClusterRecords.class);

        assertThatThrownBy(() -> peer.authenticate(token))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    }

    @Test
    void everyChangeOfUsersAndTokensIsSensitive() {
        assertThat(peer.component.endpoints())
                .allMatch(
                        endpoint -> endpoint.isSensitive() || endpoint.method().equals("GET"));
    }

    @Test
    void anInitialTokenClosesTheApisAndWorksBeforeItCanBeRecordedAndThenOnAllPeers() {
        peer.setInitialToken("");
        assertThat(peer.component.isInUse()).isFalse();
        peer.records.setUnavailable("no quorum");

        peer.setInitialToken(INITIAL);
        peer.restart();

        assertThat(peer.component.isInUse()).isTrue();
        assertThat(peer.authenticate(INITIAL).role()).isEqualTo(Role.ADMIN);
        assertThat(peer.component.authenticate("6f".repeat(32), peer.request)).isEmpty();

        peer.records.setUnavailable(null);
        peer.time.advance(Duration.ofSeconds(5));
        other.receive(peer.export());

        assertThat(other.authenticate(INITIAL).user()).isEqualTo("admin");
        assertThat(peer.export())
                .noneMatch(record -> new String(record.value(), StandardCharsets.UTF_8).contains(INITIAL));
    }

    @Test
    void aRevokedInitialTokenStaysRevokedWhenAnotherPeerRecordsItAgain() {
        peer.setInitialToken(INITIAL);
        peer.call(SHELL, "TokenRevoke", "name=initial");

        other.setInitialToken(INITIAL);
        peer.receive(other.export());
        other.receive(peer.export());
        peer.restart();

        assertRefused(peer, INITIAL, "revoked");
        assertRefused(other, INITIAL, "revoked");
        peer.setInitialToken("6f".repeat(32));
        assertThat(peer.authenticate("6f".repeat(32)).role()).isEqualTo(Role.ADMIN);
    }

    @Test
    void aNewUserNamedAdminDoesNotBringTheInitialTokenBack() {
        peer.setInitialToken(INITIAL);
        peer.call(SHELL, "UserRemove", "name=admin");

        peer.call(SHELL, "UserAdd", "name=admin", "reuse-name=true");
        peer.restart();

        assertRefused(peer, INITIAL, "revoked");
    }

    @Test
    void aPersonIsAskedOnlyBeforeAFirstTokenThatWouldLockThemOut() {
        assertThatThrownBy(() -> peer.createToken("alice", "own", "laptop", "ask=true"))
                .hasMessageContainingAll("Warning", "role own", "ipfs-cluster-service shell");
        assertThat(peer.component.isInUse()).isFalse();

        peer.createToken("alice", "admin", "root", "ask=true");
        peer.createToken("alice", "own", "laptop", "ask=true");
        other.addUser("alice");
        Caller withPassword = Caller.operator("me", "basic_auth_credentials");
        assertThat(other.column("hint", withPassword, "TokenCreate", "user=alice", "role=own", "name=x", "ask=true"))
                .singleElement()
                .asString()
                .doesNotContain("Warning");
    }

    @Test
    void tokensThatWereImportedOfflineSwitchAuthenticationOn() {
        peer.createToken("alice", "add", "ci");

        other.services.put(ClusterRecords.class, peer.records);

        assertThat(other.component.isInUse()).isTrue();
    }

    @Test
    void theLastUseIsWrittenOnceAnHourAndReachesOtherPeers() {
        String token = peer.createToken("alice", "add", "ci");
        List<String> written = new ArrayList<>();
        peer.records.listen((table, key) -> written.add(table));

        for (int minute = 0; minute < 90; minute++) {
            peer.authenticate(token);
            peer.announce("revocations", "token/another");
            peer.time.advance(Duration.ofMinutes(1));
        }
        other.receive(peer.export());

        assertThat(written).containsExactly("token-uses", "token-uses");
        assertThat(other.call(SHELL, "TokenList").get(0).get("last_used")).isNotNull();
    }

    @Test
    void aFailedWriteIsNotReportedAsARevocation() {
        peer.createToken("alice", "add", "ci");
        peer.records.setUnavailable("no quorum");

        assertThatThrownBy(() -> peer.call(SHELL, "TokenRevoke", "name=ci")).hasMessageContaining("no quorum");
    }

    @Test
    void aDamagedRecordGrantsNothing() {
        String token = peer.createToken("alice", "add", "ci");
        peer.authenticate(token);

        peer.records.put("tokens", TokenText.id(token), "{\"role\":[".getBytes(StandardCharsets.UTF_8));

        assertRefused(peer, token, "unknown");
        assertThat(peer.call(SHELL, "TokenList")).isEmpty();
    }

    @Test
    void badNamesAndLifetimesAreRefused() {
        String token = peer.createToken("alice", "add", "ci");

        for (String name : List.of("Alice", "a/0", "*", "a b", "a".repeat(65), "oidc:a/b", token)) {
            assertThatThrownBy(() -> peer.addUser(name)).hasMessageContaining("a user's name must have");
        }
        assertThatThrownBy(() -> peer.addUser("alice")).hasMessageContaining("already exists");
        assertThatThrownBy(() -> peer.createToken("carol", "add", "ci")).hasMessageContaining("there is no user carol");
        assertThatThrownBy(() -> peer.createToken("alice", "add", "ci"))
                .hasMessageContaining("already has a token named ci");
        assertThatThrownBy(() -> peer.createToken("alice", "add", "a\nb"))
                .hasMessageContaining("a token's name must have");
        assertThatThrownBy(() -> peer.createToken("alice", "add", "x", "expire-in=-1h"))
                .hasMessageContaining("at least 1s");
        assertThatThrownBy(() -> peer.createToken("alice", "add", "x", "publish=My Blog"))
                .hasMessageContaining("lower-case");
        assertThatThrownBy(() -> peer.createToken("alice", "read", "x", "publish=blog"))
                .hasMessageContaining("role add");
        assertThatThrownBy(() -> peer.call(SHELL, "TokenRevoke", "name=" + token))
                .hasMessageNotContaining(token);
    }
}
