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
package org.pinion.api.restapi.s3;

import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.json.document.Documents;
import org.pinion.json.model.buckets.NewAccessKey;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.AccessKeyIssuer;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.internal.RemoteAccess;

/** The route of {@code s3 setup}, for administrators. */
record S3SetupEndpoint(Supplier<S3Setup> setup, Parts parts) {
    static List<Declaration<S3SetupEndpoint>> declarations() {
        return List.of(Endpoint.post(
                        "S3Setup", "/s3/setup", "Switches the S3 API on at the members, and creates an access key")
                .tag("S3")
                .sensitive()
                .parameters(AccessKeyIssuer.PARAMETERS)
                .parameters(
                        Parameter.query(
                                "listen",
                                ApiSchema.STRING,
                                "The address at each member; at first /ip4/127.0.0.1/tcp/9098"),
                        Parameter.query(
                                "allow-public",
                                ApiSchema.BOOLEAN,
                                "Accept that anybody can fetch the objects from IPFS"),
                        Parameter.query(
                                "rclone", ApiSchema.BOOLEAN, "Print a section for rclone.conf instead of variables"))
                .response(Documents.json(NewAccessKey.class))
                .command(EndpointCommand.of("s3 setup")
                        .describedAs("""
                                It installs the feature pinion-s3 on every member, also on those that join later. Clients on \
                                other machines need remote access.
                                """)
                        .example("{} > s3.env", "saves the variables that the AWS CLI, restic and s5cmd read")
                        .example("{} --rclone", "prints the settings of rclone")
                        .shownAs("{message}"))
                .jsonOf(S3SetupEndpoint::setUp));
    }

    private NewAccessKey setUp(EndpointCall call) {
        String listen = call.text("listen");
        List<String> notes = setup.get()
                .run(new LocalS3.Enable(
                        listen.isEmpty() ? "" : Multiaddr.parse(listen).toString(), call.flag("allow-public")));
        ApiUrls.Location endpoint = parts.of(ApiUrls.class)
                .get()
                .locate(LocalS3.API, call.exchange().request());
        String authority = authority();
        AccessKeyIssuer.Issued key = parts.of(AccessKeyIssuer.class).get().issue(call);
        String settings = call.flag("rclone")
                ? rclone(key, endpoint.url())
                : key.variables() + "\nAWS_ENDPOINT_URL=" + endpoint.url() + "\nAWS_REGION=us-east-1";
        String comments = Stream.concat(
                        Stream.of(key.scope(), key.lifetime()).filter(note -> !note.isEmpty()), notes.stream())
                .map(note -> "\n# " + note.replaceAll("\\s+", " "))
                .collect(Collectors.joining());
        return new NewAccessKey(
                key.id(),
                key.secret(),
                settings + comments,
                endpoint.advice().isEmpty() ? null : endpoint.advice(),
                authority);
    }

    /** A client that is given the authority trusts no other, so it is only for the listener of remote access. */
    private @Nullable String authority() {
        RemoteAccess remote = parts.of(RemoteAccess.class).now();
        return remote == null || remote.url(LocalS3.API, "").isEmpty()
                ? null
                : remote.authority().orElse(null);
    }

    private static String rclone(AccessKeyIssuer.Issued key, String url) {
        return String.join(
                "\n",
                "[pinion]",
                "type = s3",
                "provider = Other",
                "endpoint = " + url,
                "access_key_id = " + key.id(),
                "secret_access_key = " + key.secret());
    }
}
