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

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.pinion.common.site.UrlText;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.json.model.links.NewShareLink;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.credential.Creators;
import org.pinion.toolkit.credential.CredentialOwner;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.internal.AgreedTime;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.internal.ShareLinks;

/** Creates links. Any thread; blocks. */
final class LinkIssuer {
    private final Credentials<LinkRow> links;
    private final SigningKeys keys;
    private final LinkClock clock;
    private final SharedContent content;
    private final LinkClaims claims;
    private final Part<ApiUrls> urls;
    private final Creators creators;

    LinkIssuer(
            Credentials<LinkRow> links,
            SigningKeys keys,
            LinkClock clock,
            SharedContent content,
            LinkClaims claims,
            Parts parts) {
        this.links = links;
        this.keys = keys;
        this.clock = clock;
        this.content = content;
        this.claims = claims;
        urls = parts.of(ApiUrls.class);
        creators = new Creators(parts);
    }

    /** Records a link of the exchange's caller, and returns the only copy of its secret. */
    NewShareLink issue(String reference, Duration lifetime, Exchange exchange) {
        Caller caller = exchange.caller();
        CredentialOwner owner = caller.kind() == Caller.Kind.OPERATOR ? null : links.owner(caller.user());
        Creator creator = creators.of(caller);
        SharedContent.Found found = content.find(reference, caller);
        ShareLinks.Grant grant = found.grant();
        AgreedTime.Medians now = clock.require();
        // The secret of a recorded link must not get lost, so what can fail comes first.
        ApiUrls.Location gateway = urls.get().locate("gateway", exchange.request());
        Instant created = now.earlier().truncatedTo(ChronoUnit.SECONDS);
        Instant expires = creator.limit(created.plusSeconds(lifetime.toSeconds()));
        if (!now.later().isBefore(expires)) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the link would have expired already, because the clocks of the peers differ by "
                            + Duration.between(now.earlier(), now.later()).toSeconds()
                            + " s; synchronize them with NTP");
        }
        String keyId = keys.current();
        byte[] key = open(keyId);
        LinkRow link = new LinkRow(
                LinkSecret.newId(),
                owner,
                grant.cid(),
                grant.source().toString(),
                grant.label(),
                created,
                expires,
                keyId,
                creator.isOperator() ? null : creator);
        exchange.auditTarget(link.id() + " until " + expires + " " + link.source());
        add(link, now.later());
        return describe(link, key, claim(link, found), gateway);
    }

    /** Signs a link whose URL is void with the current key. Its claim stays, so this also works for content that only the link keeps. */
    synchronized NewShareLink renew(LinkRow former, Exchange exchange) {
        if (links.get(former.id()).filter(keys::isVoid).isEmpty()) {
            throw new HttpStatusException(
                    409,
                    "the URL of the link " + former.id()
                            + " is not void; to replace it, create another link and revoke this one");
        }
        Creator renewer = creators.of(exchange.caller());
        if (renewer.limit(former.expires()).isBefore(former.expires())) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "the link lasts until " + former.expires() + ", and the " + renewer.name() + " only until "
                            + renewer.expires() + "; use a token that lasts as long as the link");
        }
        ApiUrls.Location gateway = urls.get().locate("gateway", exchange.request());
        LinkRow link = former.renewed(keys.current(), renewer);
        NewShareLink renewed = describe(link, open(link.key()), claims.keptUntil(link), gateway);
        links.issue(link);
        return renewed;
    }

    private byte[] open(String keyId) {
        return keys.open(keyId)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAVAILABLE, "this peer cannot open the key " + keyId + " for links; try again"));
    }

    /** A link without a claim would be listed, although nobody has its secret. */
    private Instant claim(LinkRow link, SharedContent.Found found) {
        try {
            return claims.begin(link, found.origin());
        } catch (ClusterException e) {
            links.revoke(link.id());
            throw e;
        }
    }

    private static NewShareLink describe(LinkRow link, byte[] key, Instant keptUntil, ApiUrls.Location gateway) {
        Instant expires = link.expires();
        Creator creator = link.creator();
        String path = ShareLinks.PATH + LinkSecret.of(link, key) + "/" + UrlText.encode(link.label());
        String hint = "Anybody with this link can read " + ContentReferences.quote(link.label()) + " until " + keptUntil
                + (keptUntil.isBefore(expires) ? ", when its pin expires" : "") + ". It is shown only once; \"share rm "
                + link.id() + "\" revokes it." + (creator == null ? "" : " " + creator.hint("It also")) + "\n"
                + gateway.advice()
                + (gateway.url().isEmpty() ? " Put the address of a gateway of the cluster before this path." : "");
        return new NewShareLink(link.id(), gateway.url() + path, path, link.cid(), expires, hint.strip());
    }

    /** The lock keeps concurrent requests at this peer within the limits. */
    private synchronized void add(LinkRow link, Instant now) {
        LinkLimits.checkRoom(links.list("").take(Integer.MAX_VALUE), link.user(), other -> links.isValid(other, now));
        links.issue(link);
    }
}
