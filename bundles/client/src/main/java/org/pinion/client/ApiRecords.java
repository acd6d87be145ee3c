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

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.ClusterResponses.ErrorResponse;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoGc;

/** Reads the responses whose JSON is not simply one record. */
final class ApiRecords {

    private static final int MAX_REMOVED = 200_000;

    /** One line of the response to many pins or unpins. */
    private record BulkLine(long line, Optional<Cid> cid, Optional<Pin> pin, Optional<ErrorResponse> error) {}

    private ApiRecords() {}

    /** An error object; null if the document is none. */
    static @Nullable ApiException error(JsonIn in) throws IOException {
        return failure(in.read(ErrorResponse.class));
    }

    static @Nullable ApiException failure(ErrorResponse error) {
        return error.code() == 0 ? null : new ApiException(error.code(), error.message());
    }

    static BulkResult result(JsonIn in) throws IOException {
        BulkLine it = in.read(BulkLine.class);
        return new BulkResult(
                it.line,
                it.cid.orElse(null),
                it.pin.orElse(null),
                it.error.map(ApiRecords::failure).orElse(null));
    }

    /** The only field that is asked for. */
    static String field(JsonIn in, String wanted) throws IOException {
        String[] found = {""};
        in.object(name -> found[0] = name.equalsIgnoreCase(wanted) ? in.text() : found[0]);
        return found[0];
    }

    static List<String> strings(JsonIn in) throws IOException {
        return in.list(in::text);
    }

    static Alert alert(JsonIn in) throws IOException {
        Instant[] triggered = {Instant.EPOCH};
        Metric metric = in.read(Metric.class, key -> {
            if (key.equals("triggered_at")) {
                triggered[0] = Objects.requireNonNullElse(in.time(), Instant.EPOCH);
            }
        });
        return new Alert(metric, triggered[0]);
    }

    static SortedMap<String, Bandwidth> bandwidth(JsonIn in) throws IOException {
        SortedMap<String, Bandwidth> all = new TreeMap<>();
        in.object(protocol -> all.put(protocol, in.read(Bandwidth.class)));
        return all;
    }

    static List<RepoGc> collected(JsonIn in) throws IOException {
        List<RepoGc> all = new ArrayList<>();
        int[] count = {0};
        in.object(key -> {
            if (key.equalsIgnoreCase("peer_map")) {
                in.object(peer -> all.add(repoGc(in, count)));
            }
        });
        return all.stream().sorted(Comparator.comparing(RepoGc::peer)).toList();
    }

    /** The collection is done, however long its list is: what is too much is counted. */
    private static RepoGc repoGc(JsonIn in, int[] count) throws IOException {
        int before = count[0];
        List<RepoGc.Removed> keys = new ArrayList<>();
        RepoGc rest = in.read(RepoGc.class, key -> {
            if (key.equals("keys")) {
                keys.addAll(in.list(() -> ++count[0] > MAX_REMOVED ? null : in.read(RepoGc.Removed.class)));
            }
        });
        int unnamed = count[0] - before - keys.size();
        if (unnamed > 0) {
            keys.add(new RepoGc.Removed(null, unnamed + " more results, too many to be listed"));
        }
        return new RepoGc(rest.peer(), rest.peername(), keys, rest.error(), rest.more());
    }
}
