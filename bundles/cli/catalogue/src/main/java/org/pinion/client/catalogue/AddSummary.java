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

import java.util.Optional;
import org.pinion.client.TextRenderer;
import org.pinion.ipld.multiformats.Cid;

/** The lines with which {@code add} ends in a terminal: the root, its size and a link. */
final class AddSummary {

    private AddSummary() {}

    static String of(CommandRun call, Cid root, long bytes) {
        return "\nroot: " + root + "\nsize: " + TextRenderer.bytes(bytes) + "\nlink: " + link(call, root) + "\n";
    }

    /** The link that the console shares if it has one, else the pin's page in the console, else one that needs no peer. */
    private static String link(CommandRun call, Cid root) {
        String portable = "ipfs://" + root;
        if (!(call instanceof ClientRun run) || call.flag("no-pin")) {
            return portable;
        }
        return GatewayLinks.of(run)
                .flatMap(gateway -> gateway.url().isEmpty()
                        ? call.apiUrl().map(api -> api + "/ui#/pins/" + root)
                        : Optional.of(gateway.url() + "/ipfs/" + root))
                .orElse(portable);
    }
}
