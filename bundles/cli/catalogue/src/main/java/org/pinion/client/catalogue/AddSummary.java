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
import org.pinion.client.ApiException;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.config.internal.ByteSize;

/** The lines with which {@code add} ends in a terminal: the root, its size and a link. */
final class AddSummary {

    private static final int MAX_OVERVIEW_BYTES = 1 << 16;

    private AddSummary() {}

    static String of(CommandRun call, Cid root, long bytes) {
        return "\nroot: " + root + "\nsize: " + ByteSize.format(bytes) + "\nlink: " + link(call, root) + "\n";
    }

    /** The link that the console shares if it has one, else the pin's page in the console, else one that needs no peer. */
    private static String link(CommandRun call, Cid root) {
        String portable = "ipfs://" + root;
        if (call.flag("no-pin")) {
            return portable;
        }
        try (JsonRows overview =
                new JsonRows(call.client().request("GET", "/ui/api/overview"), false, MAX_OVERVIEW_BYTES, () -> {})) {
            if (!overview.next()) {
                return portable;
            }
            String gateway = JsonRows.text(overview.row(), "gateway_url");
            return gateway.isEmpty()
                    ? call.apiUrl().map(api -> api + "/ui#/pins/" + root).orElse(portable)
                    : gateway + "/ipfs/" + root;
        } catch (ApiException | IOException noConsole) {
            return portable;
        }
    }
}
