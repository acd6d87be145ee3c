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

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ContributedCommandsTest {
    private static final String COMMANDS = """
            [{"words":"greet","summary":"Greets somebody","method":"GET","path":"/greetings/{name}","arguments":["name"],
              "template":"{text} x{count.total}","future":{"a":[1]},"parameters":[
                {"name":"name","in":"path","type":"string","required":true,"description":"The person"},
                {"name":"times","in":"query","type":"integer","default":"1","description":"How often"},
                {"name":"tone","in":"query","type":"string","choices":["warm","cold"]},
                {"name":"tag","in":"query","type":"string","repeated":true},
                {"name":"loud","in":"query","type":"boolean"}]},
             {"words":"peers drain","summary":"Drains a peer","method":"POST","path":"/drains/{peer}","arguments":["peer"],
              "parameters":[{"name":"peer","in":"path","format":"peer"}]},
             {"words":"trash ls","summary":"Lists the trash","method":"GET","path":"/trash",
              "columns":[{"title":"Item","field":"cid"},{"title":"Size","field":"stat.size"}]},
             {"words":"trash restore","summary":"Restores","method":"POST","path":"/trash/{path...}","arguments":["path"],
              "parameters":[{"name":"path","in":"path"},{"name":"why","in":"query","required":true}]},
             {"words":"peers ls","summary":"Shadowed","method":"GET","path":"/other"},
             {"words":"split","summary":"Malformed","method":"GET","path":"/a HTTP/1.1\\r\\nX: y"}]
            """;
    private static final String GREETING =
            "{\"text\":\"Hello $1\",\"count\":{\"total\":18446744073709551615},\"tags\":[]}";

    private final Bench bench = new Bench();

    @BeforeEach
    void declare() {
        bench.answer("GET /commands", COMMANDS);
    }

    @AfterEach
    void close() {
        bench.close();
    }

    @Test
    void aCommandSendsOnlyWhatWasTypedAndPrintsItsTemplate() {
        bench.answer("GET /greetings/a%20b%2F", GREETING);

        assertThat(bench.run("greet", "--tag", "x&y", "a b/", "--times=2", "--tag", "z", "--loud"))
                .isZero();

        assertThat(bench.out).isEqualTo("Hello $1 x18446744073709551615\n");
        assertThat(bench.requests)
                .containsExactly("GET /commands", "GET /greetings/a%20b%2F?times=2&tag=x%26y&tag=z&loud=true");
    }

    @Test
    void aHintGoesToStandardError() {
        bench.answer("GET /greetings/a", "{\"text\":\"Hello\",\"hint\":\"Next:\\n  wave\"}");

        assertThat(bench.run("greet", "a")).isZero();

        assertThat(bench.out).isEqualTo("Hello x\n");
        assertThat(bench.err).isEqualTo("Next:\n  wave\n");
    }

    @Test
    void theResponseIsAlsoPrintedAsJsonAndAsATable() {
        bench.answer("GET /greetings/a", GREETING);

        assertThat(bench.run("--enc", "json", "greet", "a")).isZero();
        assertThat(bench.out).isEqualTo("""
                {
                    "text": "Hello $1",
                    "count": {
                        "total": 18446744073709551615
                    },
                    "tags": []
                }
                """);
        assertThat(bench.run("--enc", "table", "greet", "a")).isZero();
        assertThat(bench.out).isEqualTo("TEXT      COUNT.TOTAL\nHello $1  18446744073709551615\n");
    }

    @Test
    void aCommandJoinsABuiltInGroupAndPrintsAStreamFieldByField() {
        bench.answer("POST /drains/berlin", "{\"left\":2,\"rate\":{\"in\":5}}\n{\"left\":0,\"note\":null}\n");

        assertThat(bench.run("peers", "drain", "berlin")).isZero();

        assertThat(bench.out).isEqualTo("left: 2\nrate.in: 5\n\nleft: 0\nnote:\n");
    }

    @Test
    void aNewGroupHasTablesAndPathsWithSlashes() {
        bench.answer("GET /trash", "[{\"cid\":\"a\",\"stat\":{\"size\":1}},{\"cid\":\"b\"}]");
        bench.raw("POST /trash/a/b%20c", "HTTP/1.1 204 No Content\r\nConnection: close\r\n\r\n");

        assertThat(bench.run("trash", "ls")).isZero();
        assertThat(bench.out).isEqualTo("ITEM  SIZE\na     1\nb\n");
        assertThat(bench.run("--enc", "json", "trash", "ls")).isZero();
        assertThat(bench.out).startsWith("[\n    {\n");
        assertThat(bench.run("trash", "restore", "--why", "x", "a/b c")).isZero();
        assertThat(bench.out).isEmpty();
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "help greet|ipfs-cluster-ctl greet [options] <name>",
                "greet --help|How often (default: 1)",
                "greet -h|name: The person",
                "help peers drain|ipfs-cluster-ctl peers drain - Drains a peer",
                "peers help drain|Calls POST /drains/{peer}.",
                "trash|Lists the trash",
                "trash --help|Lists the trash",
                "trash help restore|(required)",
                "help peers nonsense|Lists all peers",
                "commands --contributed|ipfs-cluster-ctl trash ls - Lists the trash"
            })
    void helpComesFromThePeer(String words, String expected) {
        assertThat(bench.run(words.split(" "))).isZero();

        assertThat(bench.out).contains(expected).doesNotContain("Shadowed", "Malformed");
        assertThat(bench.requests).containsExactly("GET /commands");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            value = {
                "greet|1|greet needs <name>",
                "greet a b|1|greet does not take \"b\"",
                "trash ls x|1|trash ls does not take \"x\"",
                "greet a --times x|1|\"x\" is not a whole number",
                "greet a --tone hot|1|\"hot\" is not one of warm, cold",
                "greet a --bogus|1|flag provided but not defined: -bogus",
                "greet ..|1|cannot be part of a path",
                "trash restore --why x a/../b|1|cannot be part of a path",
                "trash restore a|1|trash restore needs --why",
                "trash burn|3|No help topic for 'burn'",
                "split|3|No help topic for 'split'"
            })
    void wrongWordsSendNothingToTheEndpoint(String words, int code, String expected) {
        assertThat(bench.run(words.split(" "))).isEqualTo(code);

        assertThat(bench.out + bench.err).contains(expected);
        assertThat(bench.requests).containsExactly("GET /commands");
    }

    @Test
    void aWordCanBeACommandAndAGroupWithFormattedFields() {
        bench.answer("GET /commands", """
                [{"words":"failed","summary":"Lists","method":"GET","path":"/failed","template":"{b:size} {s:duration} {x:size}"},
                 {"words":"failed retry","summary":"Retries","method":"POST","path":"/failed","template":"{message}"}]
                """);
        bench.answer("GET /failed", "{\"b\":1500000000,\"s\":125,\"x\":\"unknown\"}");
        bench.answer("POST /failed", "{\"message\":\"one\\ntwo\"}");

        assertThat(bench.run("failed")).isZero();
        assertThat(bench.out).isEqualTo("1.5 GB 2m5s unknown\n");
        assertThat(bench.run("failed", "retry")).isZero();
        assertThat(bench.out).isEqualTo("one\ntwo\n");
        assertThat(bench.run("failed", "--help")).isZero();
        assertThat(bench.out).contains("Lists", "Retries");
    }

    @Test
    void failuresHaveTheUsualExitCodes() {
        assertThat(bench.run("--enc", "json", "greet", "a")).isEqualTo(2);
        assertThat(bench.out).contains("\"code\": 404");

        bench.raw(
                "POST /drains/a",
                "HTTP/1.1 200 OK\r\nConnection: close\r\nTransfer-Encoding: chunked\r\n\r\n"
                        + "b\r\n{\"left\":2}\n\r\n0\r\nX-Stream-Error: no free space\r\n\r\n");
        assertThat(bench.run("peers", "drain", "a")).isEqualTo(2);
        assertThat(bench.out).startsWith("left: 2\n").contains("no free space");

        bench.answer("GET /trash", "[{\"cid\":\"a\"},");
        assertThat(bench.run("trash", "ls")).isEqualTo(1);
        assertThat(bench.err).contains("the response to GET /trash cannot be used");
    }

    @Test
    void builtInCommandsAndTheirHelpDoNotAskForTheList() {
        bench.answer("GET /version", "{\"version\":\"1\"}");
        for (String words : "version,--help,help,peers,peers --help,help peers ls,commands".split(",", -1)) {
            assertThat(bench.run(words.split(" "))).as(words).isZero();
        }

        assertThat(bench.requests).containsExactly("GET /version");
    }

    @ParameterizedTest
    @CsvSource({"nonsense,nonsense", "help nonsense,nonsense", "peers add x,add"})
    void aTypingErrorGetsTheSameMessageFromAPeerWithoutTheRoute(String words, String unknown) {
        try (Bench reference = new Bench()) {
            assertThat(reference.run(words.split(" "))).isEqualTo(3);

            assertThat(reference.err).isEqualTo("No help topic for '" + unknown + "'\n");
            assertThat(reference.out).isEmpty();
        }
    }

    @Test
    void aTypingErrorGetsTheSameMessageWithNoPeerRunning(@TempDir Path folder) {
        String closedPort = bench.host();
        bench.close();
        for (String host : new String[] {closedPort, "/unix" + folder.resolve("api")}) {
            assertThat(bench.runAlone("--host", host, "nonsense")).isEqualTo(3);
            assertThat(bench.err).isEqualTo("No help topic for 'nonsense'\n");
        }
    }

    @Test
    void aPeerThatRefusesOrIgnoresTheLookupIsReported() throws IOException {
        bench.raw("GET /commands", "HTTP/1.1 401 Unauthorized\r\nConnection: close\r\n\r\nUnauthorized");
        assertThat(bench.run("greet", "a")).isEqualTo(2);
        assertThat(bench.out).contains("401", "Unauthorized");

        try (ServerSocket silent = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            assertThat(bench.runAlone("--host", "/ip4/127.0.0.1/tcp/" + silent.getLocalPort(), "-t", "1", "greet"))
                    .isEqualTo(3);
            assertThat(bench.err).contains("timeout of 1 s");
        }
    }

    @Test
    void anOversizedDeclarationIsRefused() {
        bench.answer("GET /commands", COMMANDS.replace("Greets somebody", "a ".repeat(50_000)));

        assertThat(bench.run("help", "greet")).isEqualTo(3);

        assertThat(bench.err).contains("could not be listed", "more than 65536 bytes");
    }

    @Test
    void textFromThePeerCannotControlTheTerminal() {
        bench.terminal = new Terminal(true, true, false, 80, 24);
        bench.answer("GET /commands", """
                [{"words":"show","summary":"aESC","method":"GET","path":"/show","template":"ESC{v}","parameters":[
                  {"name":"p","in":"query","default":"ESC","choices":["ESC"],"description":"ESC"}]}]
                """.replace("ESC", "\\u001b[2J"));
        bench.answer("GET /show", "{\"v\":\"\\u001b]0;x\\u0007\\u009b\\nforged\"}");

        for (String words : "show,show --help,show -p x,--enc json show,commands --contributed".split(",", -1)) {
            bench.run(words.split(" "));
            assertThat(bench.out + bench.err)
                    .as(words)
                    .contains("\ufffd")
                    .doesNotContain("\u001b", "\u0007", "\u009b", "\nforged");
        }
    }
}
