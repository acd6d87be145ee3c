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
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.internal.PinMerger;

/**
 * Pins and adds content that may be pinned already. Every method blocks, and fails with {@link ApiException}. A peer that cannot
 * merge or edit would replace all options, so it is detected first, and the call fails with code 501 and changes nothing.
 */
public final class PinEditCalls {
    private final HttpTransport http;

    /**
     * A pin as it was written.
     *
     * @param replaced as in {@link PinMerger.Result}; always empty from IPFS Cluster
     */
    public record Replacement(Pin pin, Map<String, String> replaced) {
        /** Copies the map. */
        public Replacement {
            replaced = Map.copyOf(replaced);
        }
    }

    PinEditCalls(HttpTransport http) {
        this.http = http;
    }

    /** As {@link ClusterClient#pin}, with the options that this has replaced. */
    public Replacement replace(String path, PinOptions options) {
        return http.one("POST", target(path) + Queries.of(options) + "&report=true", in -> {
            Map<String, String> replaced = new TreeMap<>();
            return new Replacement(in.pin(readingReplaced(in, replaced)), replaced);
        });
    }

    /** Pins a path. An existing pin keeps the options that are left empty. */
    public Pin merge(String path, PinOptions options, PinMerge merge) {
        requireMerge();
        return http.one("POST", target(path) + query(Queries.of(options), merge) + "&merge=true", PinRecords::pin);
    }

    /** Changes options of an existing pin, and keeps the others. */
    public Pin edit(Cid cid, PinOptions options, PinMerge merge) {
        http.release().requirePinion("change single options of a pin");
        return http.one("POST", target("/" + cid) + query(Queries.of(options), merge) + "&edit=true", PinRecords::pin);
    }

    /** As {@link ClusterClient#add}; returns the replaced options of the root, as in {@link Replacement}. */
    public Map<String, String> addReplacing(AddSource source, AddParams params, Executor sender, AddOutput output)
            throws IOException {
        Map<String, String> replaced = new TreeMap<>();
        http.add(
                "/add?" + Queries.of(params) + "&report=true",
                source,
                params,
                sender,
                output,
                in -> in.read(AddOutput.Added.class, readingReplaced(in, replaced)));
        return replaced;
    }

    /** As {@link ClusterClient#add}, but an existing pin keeps the options that are left empty. */
    public void addMerging(AddSource source, AddParams params, PinMerge merge, Executor sender, AddOutput output)
            throws IOException {
        requireMerge();
        http.add(
                "/add?" + query(Queries.of(params), merge) + "&merge=true",
                source,
                params,
                sender,
                output,
                PinRecords::added);
    }

    private void requireMerge() {
        http.release().requirePinion("merge the options of a pin");
    }

    private static JsonIn.Field readingReplaced(JsonIn in, Map<String, String> replaced) {
        return field -> {
            if (field.equals("replaced")) {
                in.object(option -> replaced.put(option, in.text()));
            }
        };
    }

    private static String target(String path) {
        return "/pins" + ClusterClient.encodePath(path) + "?";
    }

    private static String query(String options, PinMerge merge) {
        return (merge.keepsMode() ? options.replaceFirst("(^|&)mode=\\w+&", "$1") : options) + "&clear="
                + ClusterClient.encode(String.join(",", new TreeSet<>(merge.cleared())));
    }
}
