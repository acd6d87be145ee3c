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

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.eclipse.jetty.client.ContentResponse;
import org.pinion.json.PlainJson;
import org.pinion.spi.http.Exchange;

/**
 * How the IPFS node imports content unless it is told otherwise, its {@code Import} settings, as parameters of the
 * cluster's {@code add}: content gets the same CIDs through the proxy as from the node itself. Remembered for a minute;
 * a node that does not tell has Kubo's defaults, which are the cluster's. Calls block; any thread.
 */
final class ImportSettings {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration TTL = Duration.ofMinutes(1);
    private static final Map<String, String> PARAMETERS = Map.of(
            "CidVersion", "cid-version",
            "HashFunction", "hash",
            "UnixFSChunker", "chunker",
            "UnixFSDAGLayout", "layout",
            "UnixFSDirectoryMaxLinks", "max-directory-links",
            "UnixFSFileMaxLinks", "max-file-links",
            "UnixFSHAMTDirectoryMaxFanout", "max-hamt-fanout",
            "UnixFSHAMTDirectorySizeEstimation", "hamt-estimate",
            "UnixFSHAMTDirectorySizeThreshold", "hamt-threshold",
            "UnixFSRawLeaves", "raw-leaves");

    private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?) ?([kmgtpe]?)(i?)b?");

    private final Node node;
    private final InstantSource clock;
    private volatile Known known = new Known(Instant.MIN, Map.of());

    ImportSettings(Node node, InstantSource clock) {
        this.node = node;
        this.clock = clock;
    }

    private record Known(Instant since, Map<String, String> parameters) {}

    /** By the cluster's names; without those that are the defaults. */
    Map<String, String> parameters(Exchange client) {
        Known last = known;
        Instant now = clock.instant();
        if (last.since.isBefore(now.minus(TTL))) {
            last = new Known(now, ask(client, last.parameters));
            known = last;
        }
        return last.parameters;
    }

    private Map<String, String> ask(Exchange client, Map<String, String> before) {
        try {
            ContentResponse answer =
                    node.send(node.authorize(node.request("POST", "/api/v0/config?arg=Import"), client), TIMEOUT);
            return answer.getStatus() == 200 ? read(answer.getContent()) : Map.of();
        } catch (IOException | IllegalArgumentException e) {
            Replies.LOG.warn("Import settings are not known: {}", e.getMessage());
        }
        return before;
    }

    /** Reads {@code {"Key":"Import","Value":{…}}}; what is null is Kubo's default. */
    static Map<String, String> read(byte[] answer) {
        Map<String, String> parameters = new LinkedHashMap<>();
        if (PlainJson.readObject(answer).get("Value") instanceof Map<?, ?> settings) {
            PARAMETERS.forEach((setting, parameter) -> {
                Object value = settings.get(setting);
                if (value != null) {
                    parameters.put(
                            parameter, parameter.equals("hamt-threshold") ? bytes(value.toString()) : value.toString());
                }
            });
        }
        return Map.copyOf(parameters);
    }

    /** Kubo has sizes as people write them: {@code 256KiB}, {@code 1MB}. */
    private static String bytes(String size) {
        Matcher parts = SIZE.matcher(size.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            return size;
        }
        int base = parts.group(3).isEmpty() ? 1000 : 1024;
        double factor = Math.pow(base, " kmgtpe".indexOf(parts.group(2).isEmpty() ? " " : parts.group(2)));
        return Long.toString((long) (Double.parseDouble(parts.group(1)) * factor));
    }
}
