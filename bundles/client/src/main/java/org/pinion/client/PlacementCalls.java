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

import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.placement.PlacementExplanation;
import org.pinion.json.model.placement.PlacementOverview;
import org.pinion.json.model.placement.PlacementViolation;

/**
 * Explains where copies go, and finds pins that break their placement rules. See {@link ClusterTopics} for threads and
 * errors.
 */
public final class PlacementCalls {
    private final DocumentCalls calls;

    PlacementCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The default rules and the tags of all peers. */
    public PlacementOverview overview() {
        return calls.request("GET", "/placement").one(PlacementOverview.class);
    }

    /** Why each peer has a copy of a pin or does not; for other content, where a new pin would go. */
    public PlacementExplanation explain(Cid content) {
        return explain(content, ExplainOptions.DEFAULT);
    }

    /** Where a new pin with these options would go, and why. */
    public PlacementExplanation explain(Cid content, ExplainOptions options) {
        return calls.request("GET", "/explain/{cid}", content)
                .with(options.query)
                .one(PlacementExplanation.class);
    }

    /** The first pins that break their rules, in the order of their CIDs; the limit is 1 to 10,000. */
    public List<PlacementViolation> violations(int limit) {
        return calls.request("GET", "/placement/violations")
                .with("limit", limit)
                .list(PlacementViolation.class);
    }

    /** The page of violations that follows a CID. */
    public List<PlacementViolation> violations(Cid after, int limit) {
        return calls.request("GET", "/placement/violations")
                .with("after", after)
                .with("limit", limit)
                .list(PlacementViolation.class);
    }

    /** The options of the pin to explain. A term is {@code TAG=VALUE} or {@code peer=NAME}. Immutable. */
    public static final class ExplainOptions {
        /** The stored options of the pin, or the cluster's defaults. */
        public static final ExplainOptions DEFAULT = new ExplainOptions(QueryString.EMPTY);

        private final QueryString query;

        private ExplainOptions(QueryString query) {
            this.query = query;
        }

        /** The replication factors; 0 means the default, and -1 every peer. */
        public ExplainOptions withReplication(int min, int max) {
            return new ExplainOptions(query.with("replication-min", min).with("replication-max", max));
        }

        /** Only peers that match these terms. */
        public ExplainOptions withRequire(List<String> terms) {
            return new ExplainOptions(query.with("require", terms));
        }

        /** No peers that match these terms. */
        public ExplainOptions withExclude(List<String> terms) {
            return new ExplainOptions(query.with("exclude", terms));
        }

        /** The tag to spread the copies over. */
        public ExplainOptions withSpread(String tag) {
            return new ExplainOptions(query.with("spread", tag));
        }
    }
}
