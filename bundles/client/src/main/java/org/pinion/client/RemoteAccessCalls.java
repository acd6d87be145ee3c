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
package org.pinion.client;

import java.util.List;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.remote.RemoteAccessStatus;

/** Opens and closes the APIs of all members for other machines. See {@link ClusterTopics} for threads and errors. */
public final class RemoteAccessCalls {
    private final DocumentCalls calls;

    RemoteAccessCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** TCP ports; 0 leaves a port as it is. */
    public record Ports(int api, int gateway, int s3) {
        /** Changes no port. */
        public static final Ports UNCHANGED = new Ports(0, 0, 0);
    }

    /**
     * The options of {@link #open}. At most one of the flags may be set; without any, the certificates stay as they are.
     *
     * @param user is invited as an administrator; empty for nobody
     * @param addresses the hosts at which clients reach the contacted peer; empty leaves them as they are
     * @param ports those of all members that have none of their own
     * @param newAuthority replaces the cluster's certificate authority, so that all clients have to sign in again
     * @param acme uses each member's certificate from ACME
     * @param ownFiles uses the certificate files that each machine's owner has provided
     */
    public record OpenOptions(
            String user, List<String> addresses, Ports ports, boolean newAuthority, boolean acme, boolean ownFiles) {
        /** Invites nobody and changes no setting. */
        public static final OpenOptions DEFAULT = new OpenOptions("", List.of(), Ports.UNCHANGED, false, false, false);

        /** Copies the list. */
        public OpenOptions {
            addresses = List.copyOf(addresses);
        }
    }

    /** Opens remote access, or changes it. Fails with 409 if authentication is off and no user is named. */
    public RemoteAccessStatus open(OpenOptions options) {
        DocumentRequest request = calls.request("POST", "/remote")
                .with("new-authority", options.newAuthority())
                .with("acme", options.acme())
                .with("own-files", options.ownFiles())
                .withUnlessEmpty("user", options.user())
                .withUnlessEmpty("address", options.addresses());
        return withPorts(request, options.ports()).one(RemoteAccessStatus.class);
    }

    /** Closes the listeners of remote access on all members. The settings and the authority are kept. */
    public RemoteAccessStatus close() {
        return calls.request("DELETE", "/remote").one(RemoteAccessStatus.class);
    }

    /** Asks each member what it serves. */
    public RemoteAccessStatus status() {
        return calls.request("GET", "/remote").one(RemoteAccessStatus.class);
    }

    /** The certificate of the cluster's authority in PEM, as the message. Fails with 409 while none is in use. */
    public CommandResult certificate() {
        return calls.request("GET", "/remote/certificate").one(CommandResult.class);
    }

    /**
     * Sets where clients reach one member.
     *
     * @param peer its ID or name
     * @param hosts empty leaves them as they are
     */
    public RemoteAccessStatus setAddress(String peer, List<String> hosts, Ports ports) {
        DocumentRequest request =
                calls.request("POST", "/remote/address").with("peer", peer).withUnlessEmpty("host", hosts);
        return withPorts(request, ports).one(RemoteAccessStatus.class);
    }

    /** Lets a member, given by its ID or name, detect its addresses again and use the cluster's ports. */
    public RemoteAccessStatus resetAddress(String peer) {
        return calls.request("POST", "/remote/address")
                .with("peer", peer)
                .with("reset", true)
                .one(RemoteAccessStatus.class);
    }

    private static DocumentRequest withPorts(DocumentRequest request, Ports ports) {
        return request.with("api-port", ports.api())
                .with("gateway-port", ports.gateway())
                .with("s3-port", ports.s3());
    }
}
