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
package org.pinion.cli.shell.transport;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.pinion.common.Redaction;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.Exchange;

/** Records the shell's requests that change something in the audit log. Any thread. */
final class RequestAudit {
    private static final Pattern MESSAGE = Pattern.compile("\"message\":\\s*\"((?:[^\"\\\\]++|\\\\.)*+)\"");

    private RequestAudit() {}

    /** Records a finished exchange, unless it only read or found no endpoint. */
    static void record(AuditLog log, ShellUser user, List<Endpoint> endpoints, PipedExchange exchange) {
        Exchange.Request request = exchange.request();
        if (request.method().equals("GET")) {
            return;
        }
        for (Endpoint endpoint : endpoints) {
            Matcher path = endpoint.method().equals(request.method())
                    ? pattern(endpoint).matcher(request.path())
                    : null;
            if (path != null && path.matches()) {
                if (endpoint.permission() != Permission.READ && endpoint.permission() != Permission.NONE) {
                    PipedExchange.Ending ending = exchange.ending();
                    String target = ending.target().isEmpty() ? variables(path) : ending.target();
                    List<String> secrets = endpoint.secretParameters().stream()
                            .flatMap(name -> request.query().getOrDefault(name, List.of()).stream())
                            .toList();
                    log.record(user.auditEntry(
                            endpoint.name(),
                            target,
                            ending.status(),
                            Redaction.hide(message(ending.error()), secrets)));
                }
                return;
            }
        }
    }

    /** The path of an endpoint has no special characters but dots and its variables. */
    private static Pattern pattern(Endpoint endpoint) {
        return Pattern.compile(
                endpoint.path()
                        .replaceAll("\\{[\\w-]+\\.\\.\\.}", "*")
                        .replace(".", "\\.")
                        .replace("*", "(.+)")
                        .replaceAll("\\{[\\w-]+}", "([^/]+)"),
                Pattern.DOTALL);
    }

    private static String variables(Matcher path) {
        return IntStream.rangeClosed(1, path.groupCount()).mapToObj(path::group).collect(Collectors.joining("/"));
    }

    /** The message of the REST API's error response, or the text itself if it is no such response. */
    private static String message(String error) {
        Matcher message = MESSAGE.matcher(error);
        return message.find() ? message.group(1).replaceAll("\\\\([\"\\\\])", "$1") : error;
    }
}
