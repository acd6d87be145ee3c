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
package org.pinion.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The name of an option and its hidden spellings send the same route parameters. */
class OptionSpellingsTest {
    private static final String COMMANDS = """
            {"words":"rebalance start","method":"POST","path":"/r","parameters":[{"name":"plan","in":"query","type":"boolean"}]}
            {"words":"follows add","method":"POST","path":"/r",
             "parameters":[{"name":"replication-min","in":"query"},{"name":"replication-max","in":"query"}]}
            {"words":"buckets set","method":"POST","path":"/r",
             "parameters":[{"name":"min-copies","in":"query"},{"name":"max-copies","in":"query"}]}
            {"words":"gifts buy","method":"POST","path":"/r","parameters":[{"name":"plan","in":"query"}]}
            """;

    private final Bench bench = new Bench().answer("GET /commands", COMMANDS).answer("POST /r", "{}");

    @AfterEach
    void close() {
        bench.close();
    }

    @ParameterizedTest
    @CsvSource({
        "rebalance start --dry-run, ?plan=true",
        "follows add --min-copies 2, ?replication-min=2",
        "follows add --replication-min 2 --max-copies 3, ?replication-min=2&replication-max=3",
        "follows add --copies 2, ?replication-min=2&replication-max=2",
        "buckets set --copies 3, ?min-copies=3&max-copies=3",
        "buckets set, ''",
        "gifts buy --plan gold, ?plan=gold"
    })
    void aDeclaredCommandKeepsItsRouteParameters(String line, String query) {
        assertThat(bench.run(line.split(" ", -1))).as(bench.out + bench.err).isZero();
        assertThat(bench.requests).endsWith("POST /r" + query);
    }

    @Test
    void anOptionOfAThirdPartyCommandIsNotRenamed() {
        assertThat(bench.run("gifts", "buy", "--dry-run", "x")).isOne();
        assertThat(bench.requests).containsExactly("GET /commands");
    }

    @ParameterizedTest
    @CsvSource({
        "--copies 2, 2, 2",
        "--replication 2, 2, 2",
        "-r 2, 2, 2",
        "--min-copies 2 --max-copies 3, 2, 3",
        "--rmin 1 --min-copies 2 --replication-max 3, 2, 3"
    })
    void pinAddSendsTheReplicationFactors(String options, int min, int max) {
        bench.answer("POST /pins/ipfs/bafkqaaa", "{\"cid\":\"bafkqaaa\"}");
        assertThat(bench.run(("pin add -q bafkqaaa " + options).split(" ", -1))).isZero();
        assertThat(bench.requests.get(0)).contains("replication-min=" + min + "&", "replication-max=" + max + "&");
    }

    @ParameterizedTest
    @CsvSource({"--min-copies, -min-copies", "--rmin, -rmin"})
    void anErrorUsesTheNameThatItsUserKnows(String typed, String named) {
        assertThat(bench.run("pin", "add", typed, "x")).isOne();
        assertThat(bench.out).startsWith("Incorrect Usage: invalid value \"x\" for flag " + named + ": ");
    }

    @Test
    void theHelpOfAddBeginsWithTheCommonOptionsAndHasTheOthersOnce() {
        assertThat(bench.run("help", "add")).isZero();
        String[] parts = bench.out.split("\n(MORE )?OPTIONS:\n", -1);
        assertThat(parts[1]).startsWith("   --recursive").contains("   --name", "   --copies", "   --wait ");
        assertThat(parts[1].lines()).hasSizeLessThan(15);
        assertThat(parts[2]).contains("   --chunker", "   --min-copies").doesNotContain("   --copies");
        assertThat(bench.out).doesNotContain("--replication", "--rmin", "--wt");
    }
}
