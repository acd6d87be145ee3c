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
package org.pinion.api.s3;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.pinion.buckets.api.KeyPrefixes;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.buckets.AccessKeyInfo;
import org.pinion.json.model.buckets.NewAccessKey;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.credential.AccessKeyIssuer;

/** The routes of the commands {@code access-keys}. {@link KeyRights} limits the users who are not administrators. */
record S3Endpoints(AccessKeys keys) implements AccessKeyIssuer {
    private static final String TAG = "S3";
    private static final Parameter ID =
            Parameter.path("id", ApiSchema.STRING.with("format", "access-key"), "The key's ID");
    private static final int MAX_BUCKETS = 100;
    private static final int MAX_PREFIX_BYTES = 200;

    static List<Declaration<S3Endpoints>> declarations() {
        return List.of(
                Endpoint.post("AccessKeyCreate", "/access-keys", "Creates an access key for the S3 API")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .callerScoped()
                        .sensitive()
                        .parameters(PARAMETERS)
                        .response(Documents.json(NewAccessKey.class))
                        .command(EndpointCommand.of("access-keys create")
                                .describedAs(
                                        "Administrators create keys for any user. Other users create their own, which"
                                                + " permit no more than the token in use. A key ends with the token that has created it.")
                                .example(
                                        "{} --user ada --role read --bucket photos",
                                        "lets a program read one bucket of ada")
                                .example(
                                        "{} --role add --bucket backups --prefix laptop/",
                                        "lets a machine back up into one folder, but not destroy its backups")
                                .shownAs("{message}"))
                        .jsonOf(S3Endpoints::create),
                Endpoint.get("AccessKeyList", "/access-keys", "Lists your access keys; administrators see everybody's")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .callerScoped()
                        .response(Documents.lines(AccessKeyInfo.class))
                        .command(EndpointCommand.of("access-keys ls")
                                .example("{}", "lists the keys without their secrets")
                                .column("ID", "id")
                                .column("USER", "user")
                                .column("ROLE", "role")
                                .column("BUCKETS", "buckets")
                                .column("CREATED", "created")
                                .column("NOTE", "note"))
                        .jsonOf((self, call) -> Cursor.of(self.keys.list())
                                .filter(new KeyRights(call.exchange().caller())::sees)
                                .map(self.keys::describe)),
                Endpoint.post(
                                "AccessKeyRenew",
                                "/access-keys/{id}/renew",
                                "Prints a new secret for an access key after the removal of a peer")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .callerScoped()
                        .sensitive()
                        .parameters(ID)
                        .response(Documents.json(NewAccessKey.class))
                        .command(EndpointCommand.of("access-keys renew", "id")
                                .describedAs(
                                        "The key keeps its ID and its rights. From then on it also ends with the token that has renewed it.")
                                .example("{} PK0123456789ABCDEF01", "prints the variables with the new secret")
                                .shownAs("{message}"))
                        .jsonOf(S3Endpoints::renew),
                Endpoint.delete(
                                "AccessKeyRemove",
                                "/access-keys/{id}",
                                "Revokes an access key, and ends its running requests")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .callerScoped()
                        .parameters(ID)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("access-keys rm", "id")
                                .example("{} PK0123456789ABCDEF01", "revokes the key")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> new CommandResult(
                                new KeyRights(call.exchange().caller()).revoke(self.keys, call.text("id")))));
    }

    private NewAccessKey create(EndpointCall call) {
        return describe(issue(call));
    }

    private NewAccessKey renew(EndpointCall call) {
        Caller caller = call.exchange().caller();
        AccessKeys.Key key = new KeyRights(caller).renew(keys, call.text("id"));
        return describe(new Issued(
                key.row().id(), key.secret(), "", keys.creator(caller).hint("This key")));
    }

    private static NewAccessKey describe(Issued key) {
        String hint = key.lifetime().isEmpty() ? null : key.lifetime();
        return new NewAccessKey(key.id(), key.secret(), key.variables(), hint, null);
    }

    @Override
    public Issued issue(EndpointCall call) {
        Caller caller = call.exchange().caller();
        List<String> buckets = call.texts("bucket");
        if (buckets.size() > MAX_BUCKETS || !buckets.stream().allMatch(name -> name.matches("[a-z0-9.-]{3,63}"))) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "--bucket takes the name of one bucket, and may be given " + MAX_BUCKETS + " times");
        }
        String typed = call.text("prefix");
        if (!typed.isEmpty()
                && (buckets.isEmpty() || typed.getBytes(StandardCharsets.UTF_8).length > MAX_PREFIX_BYTES)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "--prefix needs --bucket, and takes a folder, such as 2026/, in at most " + MAX_PREFIX_BYTES
                            + " bytes");
        }
        String suffix = typed.isEmpty() ? "" : "/" + BucketLimits.encode(KeyPrefixes.parse("--prefix", typed));
        List<String> scopes = buckets.stream().map(name -> name + suffix).toList();
        String user =
                call.text("user").isEmpty() && caller.kind() == Caller.Kind.USER ? caller.user() : call.text("user");
        Role role = Role.parse(call.text("role"));
        AccessKeys.Key key = new KeyRights(caller).create(keys, user, role, scopes);
        call.exchange().auditTarget(key.row().id() + " " + user);
        return new Issued(
                key.row().id(),
                key.secret(),
                describeScope(user, role, buckets),
                keys.creator(caller).hint("This key"));
    }

    private static String describeScope(String user, Role role, List<String> buckets) {
        String only = buckets.isEmpty() ? "" : ", and of those only " + String.join(", ", buckets);
        if (role.includes(Role.MANAGE)) {
            return "This key opens the buckets of all users" + only;
        }
        return "This key opens the buckets of " + (user.isEmpty() ? "the operator" : "the user " + user) + only
                + "; for those of others, give --user NAME or --role manage";
    }
}
