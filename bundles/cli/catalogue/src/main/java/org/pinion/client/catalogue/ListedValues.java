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
package org.pinion.client.catalogue;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pinion.client.ApiException;
import org.pinion.client.ClusterClient;
import org.pinion.client.catalogue.json.JsonRows;

/** Completes values from the listings of the REST API, such as users and published names. Any thread. */
public final class ListedValues {
    /** The most values that one completion offers. */
    public static final int MAX_VALUES = 100;

    private static final int MAX_ROWS = 20_000;
    private static final int MAX_ROW_BYTES = 4 << 20;

    /** A route, and the fields of its rows that hold the values. A dot leads into the items of an array. */
    private record Listing(String target, List<String> fields) {
        Listing(String target, String field) {
            this(target, List.of(field));
        }
    }

    private static final Map<Source, Listing> LISTINGS = Map.ofEntries(
            Map.entry(Source.USER, new Listing("/users", "name")),
            Map.entry(Source.SITE, new Listing("/names", "name")),
            Map.entry(Source.FOLLOW, new Listing("/follows", "name")),
            Map.entry(Source.TRASHED, new Listing("/trash?limit=1000", List.of("pins.name", "pins.cid"))),
            Map.entry(Source.TOKEN, new Listing("/tokens", "name")),
            Map.entry(Source.WEBHOOK, new Listing("/webhooks", "name")),
            Map.entry(Source.JOB, new Listing("/jobs", "peers.jobs.name")),
            Map.entry(Source.GUARD, new Listing("/guards", "name")),
            Map.entry(Source.PLUGIN, new Listing("/plugins", "name")),
            Map.entry(Source.BUCKET, new Listing("/buckets", "name")),
            Map.entry(Source.ACCESS_KEY, new Listing("/access-keys", "id")),
            Map.entry(Source.SHARE, new Listing("/shares", "id")),
            Map.entry(Source.INVITATION, new Listing("/invitations", "id")),
            Map.entry(Source.TABLE, new Listing("/records/tables", "table")),
            Map.entry(Source.DISK, new Listing("/disks", "folder")));

    private ListedValues() {}

    /**
     * Returns values that begin with a prefix, sorted. It blocks for at most the timeout of the client. A source without a listing
     * has no values, and a request that fails has those that it read. The values are users' text, which the caller has to quote.
     */
    public static List<String> of(ClusterClient client, Source source, String prefix) {
        Listing listing = LISTINGS.get(source);
        if (listing == null) {
            return List.of();
        }
        Set<String> found = new TreeSet<>();
        try (JsonRows rows = new JsonRows(client.request("GET", listing.target()), true, MAX_ROW_BYTES, () -> {})) {
            for (int read = 0; read < MAX_ROWS && found.size() < MAX_VALUES && rows.next(); read++) {
                listing.fields().stream()
                        .flatMap(field -> texts(rows.row(), field))
                        .filter(value -> !value.isEmpty() && value.startsWith(prefix))
                        .forEach(found::add);
            }
        } catch (IOException | ApiException ignored) {
            // A completion has no place for an error; running the command reports it.
        }
        return found.stream().limit(MAX_VALUES).toList();
    }

    private static Stream<String> texts(Object row, String field) {
        int dot = field.indexOf('.');
        return dot < 0
                ? Stream.of(JsonRows.text(row, field))
                : JsonRows.items(row, field.substring(0, dot)).stream()
                        .flatMap(item -> texts(item, field.substring(dot + 1)));
    }
}
