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
package org.pinion.api.restapi;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Documents;
import org.pinion.json.model.users.CallerIdentity;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.toolkit.internal.SelfService;

/** The endpoint that tells callers how the peer has identified them. */
final class WhoAmI {
    private WhoAmI() {}

    static List<Declaration<Parts>> declarations() {
        return List.of(Endpoint.get("WhoAmI", "/whoami", "Shows the user and the role of the caller")
                .tag(Tags.PINION)
                .permission(Permission.READ)
                .callerScoped()
                .response(Documents.json(CallerIdentity.class))
                .command(EndpointCommand.of("whoami")
                        .describedAs(
                                "The field may says whether you can create tokens, restore unpins, restore objects and publish names.")
                        .example("{}", "shows whose token is in use"))
                .jsonOf((parts, call) -> describe(
                        call.exchange().caller(),
                        SelfService.of(parts),
                        parts.of(ObjectNames.class).now() != null,
                        parts.of(LocalPrivacy.class).now())));
    }

    private static CallerIdentity describe(
            Caller caller, SelfService allowed, boolean hasBuckets, @Nullable LocalPrivacy privacy) {
        List<String> may = new ArrayList<>();
        if (allowed.letsCreateTokens(caller)) {
            may.add("tokens");
        }
        if (allowed.letsRestore(caller)) {
            may.add("restore");
        }
        if (hasBuckets && caller.role().includes(Role.OWN)) {
            may.add("restore-objects");
        }
        if (allowed.letsPublish(caller)) {
            may.add("publish");
        }
        return new CallerIdentity(
                caller.kind().name().toLowerCase(Locale.ROOT),
                caller.user(),
                caller.role().text(),
                caller.credential(),
                caller.seesAllPins(),
                new TreeMap<>(CredentialTerms.otherAttributes(caller)),
                may,
                privacy == null ? null : !privacy.ofContent().isPublic());
    }
}
