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
package org.pinion.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.cli.ctl.BuiltInCommands;

/** What ctl proposes for wrong words, with all commands of the distribution. */
class SuggestionsTest {
    private static String suggest(String line) {
        return String.join("; ", BuiltInCommands.suggest(CommandConventionTest.COMMANDS, line))
                .replace("ipfs-cluster-ctl ", "");
    }

    @ParameterizedTest
    @CsvSource({
        "sites ls, names ls",
        "site delete blog, names rm",
        "links ls, share ls",
        "link create x, share",
        "upload x, add",
        "Upload --recursive x, add",
        "download x, get",
        "rm x, pin rm",
        "delete x, pin rm",
        "list, pin ls; ls",
        "keys, access-keys ls; tokens ls; names ls",
        "nodes, peers ls",
        "logs, audit ls",
        "list pins, pin ls",
        "remove user bob, users rm",
        "pins ls, pin ls",
        "peer list, peers ls",
        "bucket ls, buckets ls",
        "token new, tokens create",
        "users create bob, users add",
        "peers add, peers invite",
        "drain, disks drain; peers drain",
        "s3 ls, buckets ls; buckets show",
        "s3 cp a b, add; get",
        "s3api list-buckets, buckets ls",
        "admin user add, users add",
        "alias set, login",
        "swarm peers, peers ls",
        "repo gc, ipfs gc",
        "name publish x, publish",
        "ipfs add x, add",
        "dag export x, get --car",
        "secret add, secrets create",
        "quota set ada, quotas set",
        "block check x, denylist check",
        "name rollback blog, names rollback",
        "failed, failures ls",
        "failed drop, failures rm",
        "pin following, follows ls",
        "tokens revoke x, tokens rm",
        "webhooks add x, webhooks create",
        "pin-add x, pin add",
        "cluster:peers-ls, peers ls",
        "stauts, status",
        "pubilsh x, publish",
        "tokns craete, tokens create",
        "pin lst, pin ls",
        "monitoring, help monitoring",
        "init, ipfs-cluster-service init --private",
        "daemon, ipfs-cluster-service daemon"
    })
    void aPlausibleLineGetsTheRightCommand(String line, String expected) {
        assertThat(suggest(line).split("; ", -1)).containsExactlyInAnyOrder(expected.split("; ", -1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"nonsense", "x", "", "-", "pin frobnicate", "a-", "s3 zzz"})
    void anImplausibleLineGetsNone(String line) {
        assertThat(suggest(line)).isEmpty();
    }
}
