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
package org.pinion.buckets;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pinion.buckets.PublicAccess.Allowance;
import org.pinion.buckets.api.KeyPrefixes;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.json.document.Documents;
import org.pinion.json.model.buckets.BucketInfo;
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

/** The command {@code buckets set}, which changes a bucket's copies and what is public in it. Thread-safe; blocks. */
final class BucketSetCommand {
    private static final ApiSchema COPIES = ApiSchema.INTEGER.with("minimum", 1).with("maximum", 100);

    private BucketSetCommand() {}

    static Declaration<BucketEndpoints> declaration() {
        return Endpoint.post(
                        "BucketSet", "/buckets/{name}", "Sets the copies of a bucket, or what anybody may read in it")
                .tag(BucketEndpoints.TAG)
                .permission(Permission.WRITE)
                .callerScoped()
                .parameters(
                        BucketEndpoints.NAME,
                        Parameter.query("min-copies", COPIES, "The copies that a write waits for"),
                        Parameter.query("max-copies", COPIES, "The copies that the cluster aims for"),
                        flag("public", "Let anybody read all objects over S3"),
                        Parameter.query(
                                "public-prefix",
                                ApiSchema.arrayOf(ApiSchema.STRING),
                                "Let anybody read the objects in this folder over S3, or with PREFIX* those whose keys begin so"),
                        flag("public-listing", "With --public or --public-prefix, also let anybody list those keys"),
                        flag("private", "End all public reading of the bucket"),
                        flag(
                                "allow-public",
                                "As an administrator, let the bucket's user make it public in a private cluster"),
                        flag("disallow-public", "As an administrator, withdraw that and end all public reading"))
                .response(Documents.json(BucketInfo.class))
                .command(EndpointCommand.of("buckets set", "name")
                        .describedAs("--min-copies and --max-copies go together, and need the role manage.\n\n"
                                + "--public and --public-prefix replace whatever was public in the bucket, also by its ACL or"
                                + " policy. In a private cluster they need an administrator, or an earlier --allow-public."
                                + " Without that, the bucket's user can only narrow or close what is public.")
                        .example("{} --min-copies 3 --max-copies 3 backups", "makes each write wait for three copies")
                        .example("{} --public-prefix media/ site", "lets anybody read the objects in the folder media")
                        .example("{} --private site", "closes the bucket again")
                        .shownAs("{message}"))
                .jsonOf(BucketSetCommand::run);
    }

    private static Parameter flag(String name, String description) {
        return Parameter.query(name, ApiSchema.BOOLEAN, description);
    }

    private static BucketInfo run(BucketEndpoints endpoints, EndpointCall call) {
        Caller caller = call.exchange().caller();
        int min = (int) call.integer("min-copies");
        int max = (int) call.integer("max-copies");
        require((min == 0) == (max == 0), "give --min-copies and --max-copies together");
        PublicAccess.Change asked = changeOf(call);
        boolean changesAccess = !asked.grants().isEmpty() || asked.allowance() != null;
        require(min != 0 || changesAccess, "give --min-copies and --max-copies, or an option about public reading");
        if (min != 0) {
            BucketCatalog.require(caller, Role.MANAGE, "setting the copies");
        }

        PublicAccess access = endpoints.catalog().module().access();
        BucketSession session = endpoints.open(call);
        BucketRights rights = session.rights();
        BucketSession.View view = session.confirmed();
        // In a public cluster an allowance would keep the bucket open after the cluster has been made private.
        boolean impliesAllowance = !prefixesOf(call).isEmpty()
                && caller.role().includes(Role.ADMIN)
                && asked.allowance() == null
                && PublicAccess.allowance(view.reader(), view.row()) != Allowance.ANY
                && !access.isClusterPublic(view.reader());
        PublicAccess.Change change =
                impliesAllowance ? new PublicAccess.Change(asked.grants(), Allowance.PRESENT) : asked;
        requireFolders(session, call);
        List<String> results = new ArrayList<>();
        if (min != 0) {
            access.check(view.reader(), view.row(), rights, change);
            session.setCopies(min, max);
            results.add("keeps " + min + " to " + max + " copies; its objects follow in the background");
            view = endpoints.open(call).confirmed();
        }
        if (changesAccess) {
            access.change(view.reader(), view.row(), rights, change);
            view = endpoints.open(call).confirmed();
            results.add(describeAccess(access, view));
        }
        return endpoints.describe(caller, view, rights.bucket() + " " + String.join(". It ", results));
    }

    private static String describeAccess(PublicAccess access, BucketSession.View view) {
        String open = PublicAccess.describe(access.grants(view.reader(), view.row()));
        if (!open.isEmpty()) {
            return "is public over S3: anybody may " + open;
        }
        return PublicAccess.allowance(view.reader(), view.row()) == Allowance.ANY
                        || access.isClusterPublic(view.reader())
                ? "is private, and its user may make it public"
                : "is private";
    }

    private static List<String> prefixesOf(EndpointCall call) {
        return call.flag("public")
                ? List.of("")
                : call.texts("public-prefix").stream()
                        .map(typed -> KeyPrefixes.parse("--public-prefix", typed))
                        .toList();
    }

    /** The key of an object would be taken for a folder, and open nothing. */
    private static void requireFolders(BucketSession session, EndpointCall call) {
        for (String typed : call.texts("public-prefix")) {
            require(
                    typed.endsWith("/")
                            || typed.endsWith("*")
                            || session.find(typed).isEmpty(),
                    "--public-prefix " + typed + " is an object; write " + typed + "* for all keys that begin so, or "
                            + typed + "/ for a folder");
        }
    }

    private static PublicAccess.Change changeOf(EndpointCall call) {
        // An unset variable in a script must not open the whole bucket.
        require(!call.texts("public-prefix").contains(""), "--public-prefix is empty; --public opens the whole bucket");
        List<String> prefixes = prefixesOf(call);
        boolean allows = call.flag("allow-public");
        boolean disallows = call.flag("disallow-public");
        boolean closes = call.flag("private") || disallows;
        boolean lists = call.flag("public-listing");
        require(
                !call.flag("public") || call.texts("public-prefix").isEmpty(),
                "give either --public or --public-prefix");
        require(!lists || !prefixes.isEmpty(), "--public-listing needs --public or --public-prefix");
        require(
                !(closes && !prefixes.isEmpty()) && !(allows && disallows),
                "the options both open and close the bucket; leave one out");
        List<PublicGrant> grants = prefixes.stream()
                .distinct()
                .map(prefix -> new PublicGrant(prefix, true, lists, PublicGrant.Origin.POLICY))
                .toList();
        return new PublicAccess.Change(
                closes || !grants.isEmpty()
                        ? Map.of(PublicGrant.Origin.ACL, List.of(), PublicGrant.Origin.POLICY, grants)
                        : Map.of(),
                allows ? Allowance.ANY : disallows ? Allowance.NONE : null);
    }

    private static void require(boolean holds, String advice) {
        if (!holds) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, advice);
        }
    }
}
