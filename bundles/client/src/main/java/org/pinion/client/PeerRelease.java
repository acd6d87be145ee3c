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

import java.lang.module.ModuleDescriptor.Version;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.spi.cluster.internal.Versions;

/**
 * Keeps changes from a peer whose release precedes the client's. A peer ignores the parameters that it does not know, so it would carry out
 * a dry run, or erase more than was selected. The peer's version is requested before the first change. Any thread.
 */
final class PeerRelease {
    private static final int NOT_IMPLEMENTED = 501;

    /** Patch releases add no parameters. */
    private static final Pattern RELEASE = Pattern.compile("\\+pinion\\.([0-9]{1,9}\\.[0-9]{1,9})");

    /** Every peer pins, adds and issues tokens as IPFS Cluster does. A sign-in changes nothing, and may lack the credentials to ask for the version. */
    private static final Pattern FOR_ANY_PEER = Pattern.compile("/(add|pins|token|oidc|ui)([/?]|$)");

    private final HttpTransport http;

    /** Any other result is requested again, because the peer may be upgraded. */
    private volatile boolean isCurrent;

    PeerRelease(HttpTransport http) {
        this.http = http;
    }

    /** Fails with 501 if the request is a change that the peer could misread. IPFS Cluster passes, and refuses the routes that it lacks. */
    void check(String method, String target) {
        if (!method.equals("GET") && !FOR_ANY_PEER.matcher(target).lookingAt()) {
            var unused = isPinion();
        }
    }

    /** See {@link ClusterClient#requirePinion}. */
    void requirePinion(String ability) {
        if (!isPinion()) {
            throw new ApiException(
                    NOT_IMPLEMENTED,
                    "this peer runs IPFS Cluster and cannot " + ability
                            + ", so nothing was changed; use a peer of Pinion");
        }
    }

    private boolean isPinion() {
        if (!isCurrent) {
            String version = http.one("GET", "/version", in -> ApiRecords.field(in, "version"));
            Matcher release = RELEASE.matcher(version);
            if (!release.find()) {
                return false;
            }
            Matcher own = RELEASE.matcher(Versions.FULL);
            if (own.find() && Version.parse(release.group(1)).compareTo(Version.parse(own.group(1))) < 0) {
                throw new ApiException(
                        NOT_IMPLEMENTED,
                        "this peer runs " + version + " and could misread a request of " + Versions.FULL
                                + ", so nothing was changed; upgrade the peer, or use the client of its release");
            }
            isCurrent = true;
        }
        return true;
    }
}
