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
package org.pinion.access.remote;

import java.util.List;
import java.util.stream.Stream;
import org.pinion.common.Confirmation;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.remote.RemoteAccessStatus;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.toolkit.job.internal.Dormant;

/** Declares the endpoints and commands of remote access. Any thread. */
final class RemoteEndpoints {
    private static final String TAG = "remote access";

    private final Dormant<RemoteModule> module;

    RemoteEndpoints(Dormant<RemoteModule> module) {
        this.module = module;
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    private RemoteCommands commands() {
        return module.get().commands();
    }

    static List<Declaration<RemoteEndpoints>> declarations() {
        return List.of(open(), close(), status(), address(), certificate());
    }

    private static Declaration<RemoteEndpoints> open() {
        return Endpoint.post("RemoteOpen", "/remote", "Opens the APIs of all members to other machines, with TLS")
                .tag(TAG)
                .sensitive()
                .parameters(
                        Parameter.query(
                                "user",
                                ApiSchema.USER,
                                "Also invites this user as an administrator, and adds the user if necessary"),
                        Parameter.query(
                                "address",
                                ApiSchema.arrayOf(ApiSchema.STRING),
                                "A name or IP address at which clients reach the contacted member, in place of those that it detects"))
                .parameters(ports("on all members"))
                .parameters(
                        Parameter.query(
                                "acme",
                                ApiSchema.BOOLEAN,
                                "Uses the certificate that each member gets through api.acme"),
                        Parameter.query(
                                "own-files",
                                ApiSchema.BOOLEAN,
                                "Uses " + MemberCertificates.OWN_CERTIFICATE + " and " + MemberCertificates.OWN_KEY
                                        + " in each member's folder, or else the API's ssl_cert_file"),
                        Parameter.query(
                                "new-authority",
                                ApiSchema.BOOLEAN,
                                "Uses a new certificate authority of the cluster; all clients have to sign in again"),
                        Confirmation.PARAMETER)
                .response(Documents.json(RemoteAccessStatus.class))
                .command(EndpointCommand.of("remote open")
                        .describedAs("""
Each member, also one that joins later, then serves the REST API, the console, the gateway and S3 on a second port, on all \
interfaces. Authentication has to be on, and --user switches it on. The gateway serves only what the cluster pins. Unless the cluster \
is public, it serves only links and published sites without a token.

The cluster's own authority issues and renews the certificates, unless you choose others. Repeating the command keeps all \
that no option changes.
""")
                        .example("{} --user ada", "opens the cluster, and prints the login command and a token for ada")
                        .example("{} --new-authority", "replaces the authority, after the removal of a member")
                        .shownAs("{message}"))
                .jsonOf((endpoints, call) -> endpoints.commands().open(call));
    }

    private static Declaration<RemoteEndpoints> close() {
        return Endpoint.delete("RemoteClose", "/remote", "Closes the ports of remote access on all members")
                .tag(TAG)
                .sensitive()
                .response(Documents.json(RemoteAccessStatus.class))
                .command(EndpointCommand.of("remote close")
                        .describedAs("""
Running requests on those ports end. Tokens, addresses and the authority are kept, so clients work again after "remote open", \
which you then have to run on a member's machine. Listeners that service.json names stay open.
""")
                        .example("{}", "closes what \"remote open\" has opened")
                        .shownAs("{message}"))
                .jsonOf((endpoints, call) -> endpoints.commands().close());
    }

    private static Declaration<RemoteEndpoints> status() {
        return Endpoint.get("RemoteStatus", "/remote", "Shows what other machines can reach on each member")
                .tag(TAG)
                .response(Documents.json(RemoteAccessStatus.class))
                .command(EndpointCommand.of("remote status")
                        .example("{}", "shows the URLs, who may use them, and the login command")
                        .shownAs("{message}"))
                .jsonOf((endpoints, call) -> endpoints.commands().status());
    }

    private static Declaration<RemoteEndpoints> address() {
        return Endpoint.post(
                        "RemoteAddress",
                        "/remote/address",
                        "Sets the hosts and ports at which clients reach one member")
                .tag(TAG)
                .sensitive()
                .parameters(
                        Parameter.query(
                                "host",
                                ApiSchema.arrayOf(ApiSchema.STRING),
                                "A name or IP address; URLs have the first one"),
                        Parameter.query("peer", ApiSchema.PEER, "The member; by default the contacted one"))
                .parameters(ports("on this member"))
                .parameters(Parameter.query(
                        "reset", ApiSchema.BOOLEAN, "Detects the addresses again, and returns to the cluster's ports"))
                .response(Documents.json(RemoteAccessStatus.class))
                .command(EndpointCommand.of("remote address", "host")
                        .describedAs("""
By default a member uses the addresses that it announces to the other members, and follows a change of the first one. Set others if clients \
reach it through NAT or by a DNS name.
""")
                        .example(
                                "{} --peer b b.example.org 203.0.113.7",
                                "gives the member b a certificate for these two")
                        .example("{} --peer b --api-port 9495", "moves its REST API and console to another port")
                        .shownAs("{message}"))
                .jsonOf((endpoints, call) -> endpoints.commands().setAddress(call));
    }

    private static Declaration<RemoteEndpoints> certificate() {
        return Endpoint.get(
                        "RemoteCertificate",
                        "/remote/certificate",
                        "Prints the certificate of the cluster's authority in PEM")
                .tag(TAG)
                .permission(Permission.READ)
                .callerScoped()
                .response(Documents.json(CommandResult.class))
                .command(EndpointCommand.of("remote certificate")
                        .describedAs("""
It is valid only for the present names and addresses of the members, so fetch it again when a member has joined or has moved.
""")
                        .example("{} > cluster-ca.pem", "saves it for a browser or for AWS_CA_BUNDLE")
                        .shownAs("{message}"))
                .jsonOf((endpoints, call) -> endpoints.commands().certificate());
    }

    private static List<Parameter> ports(String where) {
        return Stream.of(RemoteApi.REST, RemoteApi.GATEWAY, RemoteApi.S3)
                .map(api -> Parameter.query(
                        api.portOption,
                        ApiSchema.INTEGER,
                        "The " + api.title + " port " + where + "; at first " + api.port(Ports.DEFAULT)))
                .toList();
    }
}
