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

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import org.pinion.client.http.Redirect;
import org.pinion.client.http.Urls;
import org.pinion.common.http.ProxyVariables;
import org.pinion.common.http.wire.HttpConnection;
import org.pinion.common.http.wire.HttpResponse;
import org.pinion.common.http.wire.Link;
import org.pinion.common.http.wire.SocketConnector;

/**
 * What is behind an {@code http} or {@code https} URL. Redirects are followed, proxies and trusted authorities are those of
 * the API's connections. A download that ends before it is complete fails with an {@link IOException}, as does one that
 * brings nothing for ten minutes. For one thread.
 */
public final class Download extends FilterInputStream {
    private static final Duration SILENCE = Duration.ofMinutes(10);

    private final HttpConnection connection;

    private Download(HttpConnection connection, InputStream body) {
        super(body);
        this.connection = connection;
    }

    /** Whether a text begins as such a URL does. */
    public static boolean isUrl(String text) {
        String start = text.substring(0, Math.min(8, text.length())).toLowerCase(Locale.ROOT);
        return start.startsWith("http://") || start.startsWith("https://");
    }

    /**
     * The name of the file behind a URL, as people read it; empty = the URL names none.
     *
     * @throws IllegalArgumentException if the text is no URL
     */
    public static String fileName(String url) {
        return Urls.fileName(Urls.parse(url));
    }

    /**
     * Begins a download.
     *
     * @param environment may name proxies, see {@link Proxies#of}
     * @throws IOException if the server cannot be reached, or has no such file
     * @throws IllegalArgumentException if the text is no URL
     */
    public static Download open(String url, Map<String, String> environment) throws IOException {
        URI uri = Urls.parse(url);
        Redirect first = Redirect.of(uri);
        Redirect at = first;
        boolean known = uri.getRawUserInfo() != null;
        for (int i = 0; i <= Redirect.MAX; i++) {
            known &= at.isSameServer(first);
            HttpConnection connection = connect(at, environment);
            boolean taken = false;
            try {
                connection.send("GET", at.target(), headers(known ? uri.getUserInfo() : ""));
                HttpResponse answer = connection.read("GET");
                if (!Redirect.is(answer, "GET")) {
                    // 203 comes from proxies; the others bring nothing, or a part
                    if (answer.status() != 200 && answer.status() != 203) {
                        throw new IOException("the server answered with status " + answer.status());
                    }
                    taken = true;
                    return new Download(connection, answer.body());
                }
                at = at.next(answer.header("location"));
            } finally {
                if (!taken) {
                    connection.close();
                }
            }
        }
        throw new IOException(
                "the server sent the request on more than " + Redirect.MAX + " times, last to " + at.url());
    }

    private static HttpConnection connect(Redirect at, Map<String, String> environment) throws IOException {
        SocketConnector sockets = new SocketConnector(at.https(), true, null, new ProxyVariables(environment));
        Link link = sockets.open(at.address(), ClientSettings.CONNECT_TIMEOUT);
        link.readTimeout(SILENCE);
        return new HttpConnection(link);
    }

    private static Map<String, String> headers(String user) {
        Map<String, String> headers = new LinkedHashMap<>();
        headers.put("User-Agent", "pinion-client");
        headers.put("Accept", "*/*");
        headers.put("Connection", "close");
        if (!user.isEmpty()) {
            headers.put("Authorization", HttpConnection.basicAuthorization(user));
        }
        return headers;
    }

    @Override
    public void close() {
        connection.close();
    }
}
