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
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.client.http.StreamedBody;
import org.pinion.json.document.Document;
import org.pinion.json.document.Documents;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.flow.Cursor;

/** Builds one request of a typed method, sends it, and reads the records of its response. For one thread. */
final class DocumentRequest {
    private static final int NOT_ALLOWED = 405;
    private static final int NOT_IMPLEMENTED = 501;

    /** Lists have a row for each peer, disk or similar; whatever grows with the pin set is a cursor. */
    private static final int MAX_LISTED = 100_000;

    private final HttpTransport http;
    private final String method;
    private final String route;
    private final String path;
    private QueryString query = QueryString.EMPTY;

    private byte @Nullable [] content;

    DocumentRequest(HttpTransport http, String method, String route, Object... variables) {
        this.http = http;
        this.method = method;
        this.route = route;
        String[] segments = route.split("/", -1);
        int next = 0;
        for (int i = 0; i < segments.length; i++) {
            if (segments[i].startsWith("{")) {
                segments[i] = segment(route, segments[i], variables[next++].toString());
            }
        }
        this.path = String.join("/", segments);
    }

    /**
     * A peer decodes and normalizes a path before it chooses the route, so the name {@code blog/key} would reach another
     * endpoint. The error does not repeat the value, which may be a token.
     */
    private static String segment(String route, String variable, String value) {
        if (value.isEmpty() || value.equals(".") || value.equals("..") || value.contains("/")) {
            throw new IllegalArgumentException(
                    variable + " in " + route + " must not be empty, \".\" or \"..\", or contain a slash");
        }
        return ClusterClient.encode(value).replace("+", "%20");
    }

    /** See {@link QueryString#with(String, Object)}. */
    DocumentRequest with(String name, Object value) {
        query = query.with(name, value);
        return this;
    }

    /** Sets the body of a request whose response is a stream. */
    DocumentRequest withBody(byte[] bytes) {
        content = bytes;
        return this;
    }

    DocumentRequest withUnlessEmpty(String name, String value) {
        return value.isEmpty() ? this : with(name, value);
    }

    DocumentRequest withUnlessEmpty(String name, List<?> values) {
        return values.isEmpty() ? this : with(name, values);
    }

    DocumentRequest with(QueryString more) {
        query = query.with(more);
        return this;
    }

    <T extends Record & Document> T one(Class<T> response) {
        return exchange(target -> http.one(method, target, in -> in.document(response)));
    }

    /** Sends a record as the JSON body. */
    <T extends Record & Document> T send(Record body, Class<T> response) {
        return exchange(target -> http.single(method, target, Documents.toJson(body), in -> in.document(response)));
    }

    private <T> T exchange(Function<String, T> call) {
        try {
            return call.apply(path + query.encoded());
        } catch (ApiException e) {
            if (e.isUnknownRoute() || e.code() == NOT_ALLOWED) {
                throw new ApiException(
                        NOT_IMPLEMENTED,
                        "this peer does not serve " + method + " " + route
                                + ": it runs IPFS Cluster, or that component is not configured or still starting");
            }
            throw e;
        }
    }

    /** The lines of a stream, or the items of an array. */
    <T extends Record & Document> Cursor<T> cursor(Class<T> row) {
        return exchange(target -> http.stream(method, target, content, in -> in.document(row)));
    }

    <T extends Record & Document> List<T> list(Class<T> row) {
        List<T> rows = cursor(row).take(MAX_LISTED + 1);
        if (rows.size() > MAX_LISTED) {
            throw unusable("it has more than " + MAX_LISTED + " rows");
        }
        return rows;
    }

    /** The last line of a stream. */
    <T extends Record & Document> T last(Class<T> row) {
        return outcome(cursor(row), any -> true, any -> {});
    }

    /** Passes on every line of a stream of progress, and returns the last one, which has to report the completion. */
    <T extends Record & Document> T await(Class<T> row, Predicate<T> isComplete, Consumer<? super T> progress) {
        return outcome(cursor(row), isComplete, progress);
    }

    /** Sends one file on the caller's thread, and returns the response. */
    <T extends Record & Document> T upload(InputStream file, Class<T> response) throws IOException {
        return attempt(UnaryOperator.identity(), new FileForm(file), Runnable::run, response);
    }

    /** Uploads files, and returns the last line of the response. */
    <T extends Record & Document> T upload(AddSource files, AddParams params, Executor sender, Class<T> row)
            throws IOException {
        List<T> results = new ArrayList<>();
        ResumableUpload.run(
                http,
                files,
                params,
                (changed, body, lines) -> results.add(attempt(changed, body, sender, row)),
                line -> {});
        return results.get(0);
    }

    private <T extends Record & Document> T attempt(
            UnaryOperator<String> changed, StreamedBody body, Executor sender, Class<T> row) throws IOException {
        try {
            Cursor<T> rows =
                    exchange(target -> http.upload(changed.apply(target), body, sender, in -> in.document(row)));
            return outcome(rows, any -> true, any -> {});
        } catch (UncheckedIOException e) {
            throw e.getCause();
        }
    }

    /** The body as it arrives. */
    InputStream bytes() {
        return exchange(target -> http.body(method, target, null));
    }

    private <T> T outcome(Cursor<T> rows, Predicate<T> isComplete, Consumer<? super T> progress) {
        T last = null;
        try (rows) {
            for (T row = rows.next(); row != null; row = rows.next()) {
                progress.accept(row);
                last = row;
            }
        }
        if (last == null || !isComplete.test(last)) {
            throw unusable("it ended before the result, so the outcome is unknown");
        }
        return last;
    }

    private ApiException unusable(String reason) {
        return new ApiException(0, "the response to " + method + " " + route + " cannot be used: " + reason);
    }
}
