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
package org.pinion.api.ipfsproxy;

import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.ClusterAddCommand;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.Exchange;

/**
 * What the proxy does with a request. Authorization and dispatch both use this, so they cannot read a request differently.
 *
 * @param segment the argument that was given as the last segment of the path; null if there is none
 */
record ProxyCommand(Kind kind, @Nullable String segment) {
    static final String PREFIX = "/api/v0/";

    /** Requests with other methods are forwarded. */
    private static final Set<String> METHODS = Set.of("POST", "GET", "PUT");

    /**
     * Forwarded commands that only read the content that {@link CheckedRead} allows, or the node's identity. They are matched against the
     * target as it was sent, because the node decodes and cleans paths by its own rules. Only commands without subcommands may have
     * an argument in the path.
     */
    private static final Pattern READS = Pattern.compile(PREFIX
            + "((cat|get|ls)(/[A-Za-z0-9]+)?|version|id|refs|resolve|block/(get|stat)|dag/(get|export|resolve|stat))");

    /** The node's other paths, such as those of its profiler, respond to every method. */
    private static final Pattern PREFLIGHTS = Pattern.compile(PREFIX + "[A-Za-z0-9-]+(/[A-Za-z0-9-]+){0,4}");

    /** The commands that the cluster runs, and {@link #FORWARD} for all other requests. */
    enum Kind {
        PIN_ADD,
        PIN_RM,
        PIN_LS,
        PIN_UPDATE,
        ADD,
        REPO_STAT,
        REPO_GC,
        BLOCK_PUT,
        DAG_PUT,
        FORWARD
    }

    static ProxyCommand of(Exchange.Request request) {
        if (!METHODS.contains(request.method()) || !request.path().startsWith(PREFIX)) {
            return new ProxyCommand(Kind.FORWARD, null);
        }
        String name = request.path().substring(PREFIX.length());
        Kind kind = switch (name) {
            case "pin/update" -> Kind.PIN_UPDATE;
            case "add" -> ClusterAddCommand.needsNode(request) ? Kind.FORWARD : Kind.ADD;
            case "repo/stat" -> Kind.REPO_STAT;
            case "repo/gc" -> Kind.REPO_GC;
            case "block/put" -> PutCalls.isPinned(request) ? Kind.BLOCK_PUT : Kind.FORWARD;
            case "dag/put" -> PutCalls.isPinned(request) ? Kind.DAG_PUT : Kind.FORWARD;
            default -> pinCommand(name);
        };
        // An undocumented form that is in use has the argument as the last segment of the path.
        int slash = name.lastIndexOf('/');
        return kind == Kind.FORWARD && slash >= 0 && slash < name.length() - 1
                ? new ProxyCommand(pinCommand(name.substring(0, slash)), name.substring(slash + 1))
                : new ProxyCommand(kind, null);
    }

    private static Kind pinCommand(String name) {
        return switch (name) {
            case "pin/add" -> Kind.PIN_ADD;
            case "pin/rm" -> Kind.PIN_RM;
            case "pin/ls" -> Kind.PIN_LS;
            default -> Kind.FORWARD;
        };
    }

    /** The node stores the blocks of {@code block/put} and {@code dag/put} before any quota could refuse them. */
    static Requirement requirement(Exchange.Request request) {
        return switch (of(request).kind) {
            case PIN_LS -> Requirement.scoped(Permission.READ);
            case PIN_ADD -> Requirement.scoped(Permission.ADD);
            case PIN_RM, PIN_UPDATE -> Requirement.scoped(Permission.WRITE);
            case ADD -> ClusterAddCommand.requirement(request);
            case REPO_STAT -> Requirement.unscoped(Permission.READ);
            case REPO_GC, BLOCK_PUT, DAG_PUT -> Requirement.ADMIN;
            case FORWARD -> forwarding(request);
        };
    }

    private static Requirement forwarding(Exchange.Request request) {
        int query = request.rawTarget().indexOf('?');
        String path = query < 0 ? request.rawTarget() : request.rawTarget().substring(0, query);
        if (request.method().equals("OPTIONS") && PREFLIGHTS.matcher(path).matches()) {
            // Browsers send no credentials with a preflight.
            return Requirement.NONE;
        }
        return request.method().equals("POST") && READS.matcher(path).matches()
                ? Requirement.scoped(Permission.READ)
                : Requirement.ADMIN;
    }
}
