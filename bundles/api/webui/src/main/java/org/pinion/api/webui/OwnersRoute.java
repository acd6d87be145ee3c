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
package org.pinion.api.webui;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pinion.json.PlainJson;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.OwnerLookup;

/** Names the owners of a page of pins in one response. The limit on the size of a request's head bounds the page. Any thread. */
final class OwnersRoute {
    /** Popular content can have thousands of owners. */
    private static final int MAX_NAMED = 20;

    private final Part<OwnerLookup> lookup;

    /** An owner without a record has an empty label. */
    private record Owner(String kind, String label, String protection) {}

    OwnersRoute(Parts parts) {
        lookup = parts.of(OwnerLookup.class);
    }

    /** Handles {@code GET /ui/api/owners?cids=A,B}. */
    CompletionStage<Void> answer(Exchange exchange) {
        Map<String, Object> found = new LinkedHashMap<>();
        for (String cid : exchange.request().parameter("cids").split(",", -1)) {
            found.put(cid, json(distinct(lookup.get().ownersOf(PinParameters.cid(cid, "parameter cids invalid: ")))));
        }
        return ConsoleBodies.answer(exchange, found);
    }

    /** The owners that prevent an unpin come first, so that they are among the named ones. */
    private static List<Owner> distinct(OwnerLookup.Owners owners) {
        List<Owner> all = new ArrayList<>();
        if (owners.operator()) {
            all.add(new Owner("operator", "", ""));
        }
        owners.others().forEach(owner -> all.add(new Owner(owner.id().kind(), owner.label(), owner.protection())));
        owners.unknown().forEach(id -> all.add(new Owner(id.kind(), "", "")));
        Map<String, Owner> byName = new LinkedHashMap<>();
        all.forEach(owner -> byName.putIfAbsent(owner.kind() + ":" + owner.label(), owner));
        return byName.values().stream()
                .sorted(Comparator.comparing(owner -> owner.protection().isEmpty()))
                .toList();
    }

    private static Object json(List<Owner> owners) {
        List<?> named = owners.stream()
                .limit(MAX_NAMED)
                .map(owner ->
                        PlainJson.object("kind", owner.kind, "label", owner.label, "protection", owner.protection))
                .toList();
        return PlainJson.object("total", owners.size(), "owners", named);
    }
}
