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
package org.pinion.access.links;

import java.time.Instant;
import java.util.Optional;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.credential.FoundCredential;
import org.pinion.toolkit.internal.ShareLinks;

/** Checks the secret of a link against the records. It caches nothing, so a revocation counts as soon as it arrives. Any thread; blocks. */
record LinkVerifier(Credentials<LinkRow> links, SigningKeys keys, LinkClock clock, LinkClaims claims)
        implements ShareLinks {
    private static final String ASK = "; ask the sender for a new one";

    @Override
    public Grant verify(String secret) {
        LinkSecret.Claim claim = LinkSecret.claim(secret).orElseThrow(LinkVerifier::invalid);
        Optional<FoundCredential<LinkRow>> stored = links.find(claim.id());
        Instant now = clock.require().later();
        FoundCredential<LinkRow> found =
                stored.orElseThrow(() -> now.isBefore(claim.expires()) ? invalid() : expired(claim.expires()));
        LinkRow link = found.row();
        byte[] key = keys.open(found)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "this peer does not have the key of this link; try again later, or at another peer"));
        if (!LinkSecret.matches(secret, link, key)) {
            throw invalid();
        }
        if (found.isRevoked() && claims.sourceOf(link).filter(LinkSource::ended).isEmpty()) {
            throw new HttpStatusException(410, "this link has been revoked" + ASK);
        }
        if (!now.isBefore(link.expires())) {
            throw expired(link.expires());
        }
        if (found.isRevoked()) {
            throw unpinned();
        }
        if (keys.isVoid(found)) {
            throw new HttpStatusException(410, "this link is void, because the cluster has replaced its keys" + ASK);
        }
        return new Grant(
                link.cid(),
                IpfsPath.parse(link.source()),
                link.label(),
                claims.servingPin(link).orElseThrow(LinkVerifier::unpinned));
    }

    private static HttpStatusException unpinned() {
        return new HttpStatusException(404, UNPINNED);
    }

    private static HttpStatusException invalid() {
        return new HttpStatusException(
                404,
                "this link is not valid: it is incomplete, was altered, or has not reached this peer yet;"
                        + " check that you have copied all of it");
    }

    private static HttpStatusException expired(Instant time) {
        return new HttpStatusException(410, "this link expired at " + time + ASK);
    }
}
