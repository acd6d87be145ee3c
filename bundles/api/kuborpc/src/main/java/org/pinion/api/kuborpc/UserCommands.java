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

import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.ClusterAddCommand;
import org.pinion.api.common.pins.ClusterPinCommands;
import org.pinion.api.common.pins.ClusterPinListing;
import org.pinion.api.common.pins.KuboReplies;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;
import org.pinion.spi.part.Parts;

/**
 * {@code add} and {@code pin} for callers below administrators. The node's own pins have no owner and no quota, and they include the
 * cluster's copies, so these callers work with their pins in the cluster instead, as they do through the IPFS proxy.
 */
final class UserCommands {
    private final ClusterAddCommand adding;
    private final ClusterPinCommands pins;
    private final ClusterPinListing listing;

    /** @param profile the node's import profile; empty for none */
    UserCommands(Parts parts, Executors executors, String profile) {
        Map<String, String> defaults = profile.isEmpty() ? Map.of() : Map.of("profile", profile);
        this.adding = new ClusterAddCommand(parts, executors.clock(), exchange -> defaults, (exchange, path) -> {
            throw UnsupportedCommands.files("add with to-files");
        });
        this.pins = new ClusterPinCommands(parts);
        this.listing = new ClusterPinListing(parts);
    }

    /**
     * Runs a command on the cluster if it has to. Blocks.
     *
     * @param segment the argument that was given as the last segment of the path; null if there is none
     * @return false if the command is for the node
     */
    boolean run(KuboCall call, String command, @Nullable String segment) throws Exception {
        Exchange exchange = call.exchange();
        if (exchange.caller().meets(Requirement.ADMIN)) {
            return false;
        }
        Route.Handler handler = switch (command) {
            case "add" -> call.flag("only-hash", false) ? null : adding::add;
            case "pin/add" -> given -> pins.add(given, segment);
            case "pin/rm" -> given -> pins.remove(given, segment);
            case "pin/ls" -> given -> listing.list(given, segment);
            case "pin/update" -> pins::update;
            default -> null;
        };
        if (handler == null) {
            return false;
        }
        KuboReplies.await(handler.handle(exchange.header("Content-Type", "application/json")));
        return true;
    }
}
