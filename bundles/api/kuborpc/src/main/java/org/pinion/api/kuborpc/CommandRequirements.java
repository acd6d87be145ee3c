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
package org.pinion.api.kuborpc;

import java.util.Set;
import org.pinion.api.common.pins.ClusterAddCommand;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.Exchange;

/** What each command requires of its caller. A command that is not listed here is for administrators. */
final class CommandRequirements {
    /** These read names, the node's identity, or content that {@link KuboCall#path} checks. */
    private static final Set<String> READS = Set.of(
            "version",
            "id",
            "commands",
            "cat",
            "get",
            "ls",
            "refs",
            "resolve",
            "block/get",
            "block/stat",
            "dag/get",
            "dag/export",
            "dag/resolve",
            "dag/stat",
            "files/ls",
            "files/read",
            "name/resolve",
            "name/get",
            "name/inspect",
            "routing/findprovs",
            "routing/findpeer",
            "routing/get",
            "dns");

    /** These count what all users have stored. */
    private static final Set<String> STATISTICS =
            Set.of("repo/stat", "stats/repo", "stats/bw", "provide/stat", "stats/provide");

    private CommandRequirements() {}

    /** The commands that callers below administrators may use to write are those of {@link UserCommands}. */
    static Requirement of(String command, Exchange.Request request) {
        if (READS.contains(command)) {
            return Requirement.scoped(Permission.READ);
        }
        if (STATISTICS.contains(command)) {
            return Requirement.unscoped(Permission.READ);
        }
        return switch (command) {
            case "add" -> ClusterAddCommand.requirement(request);
            case "pin/ls" -> Requirement.scoped(Permission.READ);
            case "pin/add" -> Requirement.scoped(Permission.ADD);
            case "pin/rm", "pin/update" -> Requirement.scoped(Permission.WRITE);
            default -> Requirement.ADMIN;
        };
    }
}
