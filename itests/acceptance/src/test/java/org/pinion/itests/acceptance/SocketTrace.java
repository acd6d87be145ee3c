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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The sockets that a command and all its children have opened, and the addresses to which they have connected or sent, from strace.
 *
 * @param bound local addresses that other machines can reach, as {@code IP:PORT}
 * @param contacted remote addresses outside this machine, in the same form
 * @param onLoopback how many calls used a loopback address
 */
record SocketTrace(Set<String> bound, Set<String> contacted, int onLoopback) {
    /** Runs the command that follows it, and writes the file {@code trace}. */
    static final String COMMAND =
            "strace --follow-forks --seccomp-bpf --quiet=all --signal=none --string-limit=0 --output=trace"
                    + " --trace=bind,connect,sendto,sendmsg,sendmmsg ";

    private static final Pattern ADDRESS =
            Pattern.compile("sin6?_port=htons\\((\\d+)\\)[^\"]*\"(?:::ffff:)?([^\"]+)\"");

    static SocketTrace read(Path folder) throws IOException {
        Set<String> bound = new TreeSet<>();
        Set<String> contacted = new TreeSet<>();
        int onLoopback = 0;
        for (String line : Files.readAllLines(folder.resolve("trace"))) {
            Matcher address = ADDRESS.matcher(line);
            while (address.find()) {
                if (address.group(2).startsWith("127.") || address.group(2).equals("::1")) {
                    onLoopback++;
                } else {
                    (line.contains(" bind(") ? bound : contacted).add(address.group(2) + ":" + address.group(1));
                }
            }
        }
        return new SocketTrace(bound, contacted, onLoopback);
    }
}
