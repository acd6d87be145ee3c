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
package org.pinion.access.credentials;

import java.time.Duration;
import java.util.Map;
import org.pinion.api.s3.SimulatedKeys;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.Caller;
import org.pinion.spi.http.Exchange;
import org.pinion.toolkit.internal.ShareLinks;

/** The kinds of credentials, as the user ada gets and uses them. Those that can expire do so after a week. */
enum Kind {
    TOKEN,
    ACCESS_KEY,
    LINK,
    THIRD_PARTY;

    private static final Exchange.Request REQUEST =
            new Exchange.Request("GET", "/", Map.of(), Map.of(), Map.of(), "/", "127.0.0.1");

    record Issued(String id, String secret) {}

    Issued issue(SimulatedPeer peer) {
        Map<?, ?> made = (Map<?, ?>)
                switch (this) {
                    case TOKEN ->
                        peer.operator()
                                .call(
                                        "TokenCreate",
                                        "user=ada",
                                        "role=own",
                                        "name=t" + peer.now().toEpochMilli(),
                                        "expire-in=168h");
                    case ACCESS_KEY -> peer.operator().call("AccessKeyCreate", "user=ada", "role=own");
                    case LINK ->
                        peer.as(CredentialCluster.ADA)
                                .call("ShareCreate", "path=" + CredentialCluster.REPORT, "expire-in=7d");
                    case THIRD_PARTY -> Map.of("id", peer.get(Tickets.class).issue("ada", Duration.ofDays(7)));
                };
        String id = (String) made.get("id");
        return new Issued(
                id,
                switch (this) {
                    case TOKEN -> (String) made.get("token");
                    case LINK -> ((String) made.get("path")).split("/", -1)[2];
                    case ACCESS_KEY, THIRD_PARTY -> id;
                });
    }

    /** Returns the message. */
    String revoke(SimulatedPeer peer, Issued issued) {
        return switch (this) {
            case TOKEN -> message(peer.operator().call("TokenRevoke", "name=" + issued.id));
            case ACCESS_KEY -> message(peer.operator().call("AccessKeyRemove", "id=" + issued.id));
            case LINK -> message(peer.operator().call("ShareRemove", "id=" + issued.id));
            case THIRD_PARTY ->
                peer.get(Tickets.class).all.revoke(issued.id).orElseThrow().message("revoked");
        };
    }

    private static String message(Object response) {
        return (String) ((Map<?, ?>) response).get("message");
    }

    Caller authenticate(SimulatedPeer peer, Issued issued) {
        return switch (this) {
            case TOKEN ->
                peer.get(Authenticator.class)
                        .authenticate(issued.secret, REQUEST)
                        .orElseThrow();
            case ACCESS_KEY -> SimulatedKeys.authenticate(peer, issued.secret);
            case LINK -> {
                peer.get(ShareLinks.class).verify(issued.secret);
                yield Caller.ANONYMOUS;
            }
            case THIRD_PARTY -> peer.get(Tickets.class).authenticate(issued.secret);
        };
    }

    /** {@code served}, or {@code refused} or {@code 503} and the reason. */
    String use(SimulatedPeer peer, Issued issued) {
        try {
            authenticate(peer, issued);
            return "served";
        } catch (ClusterException e) {
            return (e.httpStatus() < 500 ? "refused" : e.httpStatus()) + " " + e.getMessage();
        }
    }
}
