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
import org.pinion.json.document.Document;
import org.pinion.json.document.Documents;
import org.pinion.spi.flow.Cursor;

/**
 * Calls any endpoint, such as one of a third-party bundle, and returns the records from which the peer wrote its responses. Pinion's
 * own endpoints have {@linkplain ClusterTopics typed methods}. A target is the percent-encoded path and query. Every method blocks,
 * and fails with {@link ApiException}.
 *
 * <pre>{@code
 * Greeting greeting = client.documents().call("POST", "/greetings/Ada?times=2", Greeting.class);
 * }</pre>
 */
public final class DocumentCalls {
    private final HttpTransport http;

    DocumentCalls(HttpTransport http) {
        this.http = http;
    }

    /** Calls an endpoint that returns one document. */
    public <T extends Record & Document> T call(String method, String target, Class<T> response) {
        ClusterClient.checkRequestLine(method, target);
        return http.one(method, target, in -> in.document(response));
    }

    /** Posts a record as JSON to an endpoint that returns one document. */
    public <T extends Record & Document> T post(String target, Record body, Class<T> response) {
        ClusterClient.checkRequestLine("POST", target);
        return http.single("POST", target, Documents.toJson(body), in -> in.document(response));
    }

    /** Gets an array of documents. */
    public <T extends Record & Document> List<T> list(String target, Class<T> item) {
        ClusterClient.checkRequestLine("GET", target);
        return http.array(target, in -> in.list(() -> in.document(item)));
    }

    /** Calls an endpoint that streams one document on each line. The caller closes the cursor. */
    public <T extends Record & Document> Cursor<T> stream(String method, String target, Class<T> line) {
        ClusterClient.checkRequestLine(method, target);
        return http.stream(method, target, in -> in.document(line));
    }

    /** Begins a request to a route as it is declared, with the values of its path variables. */
    DocumentRequest request(String method, String route, Object... variables) {
        return new DocumentRequest(http, method, route, variables);
    }
}
