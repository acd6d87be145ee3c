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
package org.pinion.itests.acceptance;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/**
 * Runs the commands of the manual on test peers, line by line, each on the peers that its comment names, or else on A.
 * Bash runs a line in the peer's folder. Only placeholders and default ports are replaced, and a peer that a line creates
 * is moved to free ports.
 */
final class Runbook {
    private static final Pattern LINE = Pattern.compile("(.*?)(?: +# (?:on (.*)|.*))?");
    private static final Pattern PLACEHOLDER =
            Pattern.compile("\\b(?:SECRET|TOKEN|INVITATION|A_IP|[AC]_ID|CID|9094|9096|8080)\\b");
    private static final Pattern EXPORT = Pattern.compile("export (\\w+)=(\\w+)");
    private static final String DAEMON = "ipfs-cluster-service daemon";

    private final List<TestPeer> peers;
    private final Map<String, String> values = new HashMap<>(Map.of("A_IP", "127.0.0.1"));

    /** The first peer is A. The last is C, and also "the new peer" and "the stopped peer". */
    Runbook(List<TestPeer> peers) {
        this.peers = List.copyOf(peers);
    }

    /** Sets the value of {@code SECRET}, {@code INVITATION}, {@code CID} or the gateway's port {@code 8080}. */
    Runbook with(String placeholder, String value) {
        values.put(placeholder, value);
        return this;
    }

    /** Runs all blocks of a section; see {@link #run(String)}. */
    List<String> run(String page, String heading) {
        return run(String.join("", ManualSection.of(page, heading).blocks()));
    }

    /** Runs commands that must succeed, and returns the standard output of each line, from all its peers. */
    List<String> run(String block) {
        List<String> outputs = new ArrayList<>();
        for (String line : block.lines().toList()) {
            StringBuilder output = new StringBuilder();
            for (Program.Result result : attempt(line)) {
                if (result.exitCode() != 0) {
                    throw new AssertionError(line + "\nfailed: " + result);
                }
                output.append(result.out());
            }
            outputs.add(output.toString());
        }
        return outputs;
    }

    /** Runs one line, which may fail. A daemon has no result; the call returns when it is ready. */
    List<Program.Result> attempt(String line) {
        Matcher parts = LINE.matcher(line.strip());
        if (!parts.matches()) {
            throw new AssertionError("not one line: " + line);
        }
        List<TestPeer> targets = parts.group(2) == null ? List.of(first()) : peersAt(parts.group(2));
        List<Program.Result> results = new ArrayList<>();
        for (TestPeer peer : targets) {
            String command = fillIn(parts.group(1), peer);
            Matcher export = EXPORT.matcher(command);
            if (export.matches()) {
                peer.with(export.group(1), export.group(2));
            } else if (command.startsWith(DAEMON)) {
                String arguments = command.substring(DAEMON.length()).strip();
                peer.startWithoutWaiting(arguments.isEmpty() ? new String[0] : arguments.split(" +", -1));
            } else {
                Program.Result result = peer.bash(command);
                if (result.exitCode() == 0 && command.contains("ipfs-cluster-service init")) {
                    peer.configure(NodeContent::enableReading);
                }
                results.add(result);
            }
        }
        if (parts.group(1).startsWith(DAEMON)) {
            targets.forEach(TestPeer::awaitReady);
        }
        return results;
    }

    /** Replaces a top-level section of service.json by text such as {@code "consensus": { "raft": {} }}. */
    static void replaceSection(TestPeer peer, String section) {
        try {
            ObjectNode replacement = (ObjectNode) new ObjectMapper().readTree("{" + section + "}");
            peer.changeConfiguration(json -> json.setAll(replacement));
        } catch (JsonProcessingException invalid) {
            throw new AssertionError("not a section of service.json: " + section, invalid);
        }
    }

    private List<TestPeer> peersAt(String place) {
        return switch (place) {
            case "A" -> List.of(first());
            case "B and C" -> peers.subList(1, peers.size());
            case "C", "the new peer", "the stopped peer" -> List.of(last());
            case "every peer" -> peers;
            default -> throw new AssertionError("unknown place in a comment: on " + place);
        };
    }

    private String fillIn(String command, TestPeer peer) {
        return PLACEHOLDER.matcher(command).replaceAll(found -> switch (found.group()) {
            case "A_ID" -> first().id();
            case "C_ID" -> last().id();
            case "TOKEN" -> peer.operatorToken();
            case "9094" -> Integer.toString(peer.apiPort());
            case "9096" -> Integer.toString(first().clusterPort());
            default -> valueOf(found.group());
        });
    }

    private String valueOf(String placeholder) {
        String value = values.get(placeholder);
        if (value == null) {
            throw new AssertionError("the test has no value for " + placeholder);
        }
        return value;
    }

    private TestPeer first() {
        return peers.get(0);
    }

    private TestPeer last() {
        return peers.get(peers.size() - 1);
    }
}
