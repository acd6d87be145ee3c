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
package org.pinion.client.catalogue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.pinion.client.ApiException;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.client.command.Option;
import org.pinion.common.site.HiddenFiles;
import org.pinion.common.upload.UploadParams;
import org.pinion.spi.PinOptions;
import org.pinion.spi.adder.AddOutput.Added;
import org.pinion.spi.adder.AddSource;

/** The requests of one command about one name of the cluster. For one thread. */
final class NameCalls {
    private static final int MAX_ROW_BYTES = 1 << 20;
    private static final Set<Integer> NO_ROUTE = Set.of(404, 405);

    private final CommandRun call;
    private final String name;
    private final String path;
    private final long startedNanos = System.nanoTime();

    /** The sequence of the name before the upload; empty until that is read. */
    private String seen = "";

    /** Fails unless the name is valid and the peer publishes names. */
    NameCalls(CommandRun call, String name) {
        if (!name.matches("[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(@[!-.0-~]+)?")) {
            throw call.wrong(
                    "",
                    "\"" + name
                            + "\" is not a valid name; use up to 63 lower-case letters, digits and inner dashes, such as blog");
        }
        this.call = call;
        this.name = name;
        this.path = "/names/" + encode(name);
    }

    /** The option with which a publish or rollback limits its wait. */
    static Option waitTimeout() {
        return Option.duration("30m0s", "give up after this duration; the site then stays as it was", "wait-timeout")
                .alsoSpelled("wt");
    }

    /** The selection that the name remembers, or that of a new name. */
    HiddenFiles hiddenFiles() {
        try {
            Object shown = document("GET", "", new byte[0]);
            String sequence = JsonRows.text(shown, "sequence");
            seen = sequence.isEmpty() ? "0" : sequence;
            return new HiddenFiles(
                    JsonRows.text(shown, "hidden").equals("true"),
                    JsonRows.items(shown, "include").stream()
                            .map(JsonRows::text)
                            .toList());
        } catch (ApiException e) {
            if (e.code() == 404) {
                seen = "0";
                return HiddenFiles.DEFAULT;
            }
            throw e;
        }
    }

    /** The parameters that tell the peer when an upload began, so that it notices a publish that has overtaken this one. */
    String startQuery() {
        return seen.isEmpty()
                ? ""
                : "&seen=" + encode(seen) + "&elapsed="
                        + TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startedNanos) + "ms";
    }

    /** Uploads the files of a version, and returns their root. */
    Added upload(String query, AddSource files, String format) throws IOException {
        List<Added> roots = new ArrayList<>();
        try {
            call.client()
                    .upload(
                            path + "/content?" + query,
                            files,
                            UploadParams.ofVersion(PinOptions.NONE, format, false),
                            call.sender(),
                            roots::add);
        } catch (ApiException e) {
            throw explained(e);
        }
        if (roots.size() != 1 || roots.get(0).cid() == null) {
            throw new ApiException(0, "the upload ended without a CID");
        }
        return roots.get(0);
    }

    /** Sends a request below the name's path, and returns its JSON response. */
    Object document(String method, String rest, byte[] body) {
        try {
            return JsonRows.first(open(method, rest, body), MAX_ROW_BYTES)
                    .orElseThrow(() -> new IOException("it is empty"));
        } catch (IOException e) {
            throw JsonRows.unusable(method + " " + path, e);
        }
    }

    private InputStream open(String method, String rest, byte[] body) {
        try {
            return body.length == 0
                    ? call.client().request(method, path + rest)
                    : call.client().request(method, path + rest, body);
        } catch (ApiException e) {
            throw explained(e);
        }
    }

    /** A peer that has the routes names a command in its own 404. */
    private RuntimeException explained(ApiException e) {
        return NO_ROUTE.contains(e.code())
                        && !e.isAbsentFeature()
                        && !String.valueOf(e.getMessage()).contains("\"name")
                ? call.failed(
                        "", "this peer does not publish names: it is a peer of IPFS Cluster, or it is still starting")
                : e;
    }

    /** Starts a publish or rollback and follows it. Success is the line that reports the switch, and nothing less. */
    void awaitSwitch(String rest) {
        printSwitch(readUntilSwitched(rest));
    }

    private Object readUntilSwitched(String rest) {
        String shown = "";
        String target = rest + (rest.contains("?") ? "&" : "?") + "wait-timeout=" + encode(call.option("wait-timeout"));
        try (JsonRows rows = new JsonRows(open("POST", target, new byte[0]), false, MAX_ROW_BYTES, () -> {})) {
            // The first report comes before any peer has had time to pin.
            for (boolean isFirst = true; call.unlessInterrupted(rows).next(); isFirst = false) {
                Object row = rows.row();
                String message = RowPrinter.line(JsonRows.text(row, "message"));
                if (JsonRows.text(row, "switched").equals("true")) {
                    return row;
                }
                if (!isFirst && !message.equals(shown) && !call.flag("quiet")) {
                    note(message);
                    shown = message;
                }
            }
            throw new IOException("it ended before the switch; \"names history " + name + "\" shows the outcome");
        } catch (IOException e) {
            throw JsonRows.unusable("POST " + path, e);
        }
    }

    private void printSwitch(Object row) {
        String message = RowPrinter.line(JsonRows.text(row, "message"));
        note(JsonRows.text(row, "hint"));
        String address = RowPrinter.line(JsonRows.text(row, "path"));
        boolean isBrief = call.flag("quiet") || call.encoding().isJson();
        print(row, (isBrief ? "" : message + "\n" + linkLine(JsonRows.text(row, "link"))) + address + "\n");
    }

    private String linkLine(String link) {
        if (link.isEmpty()) {
            note("There is no link, because this peer names no gateway; set api.webui.gateway_url to the URL of one.");
        }
        return link.isEmpty() ? "" : "link: " + RowPrinter.line(link) + "\n";
    }

    /** Prints a result as JSON or as the given text. */
    void print(Object json, String text) {
        call.print(call.encoding().isJson() ? JsonRows.json(json, true) + "\n" : text);
    }

    /** Prints a line to standard error, unless it is empty. */
    void note(String text) {
        if (!text.isEmpty()) {
            call.note(text);
        }
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
