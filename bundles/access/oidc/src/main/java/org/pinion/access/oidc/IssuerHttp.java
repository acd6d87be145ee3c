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
package org.pinion.access.oidc;

import com.nimbusds.jose.util.JSONObjectUtils;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.HttpURLConnection;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.text.ParseException;
import java.time.Duration;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ssl.HttpsURLConnection;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.tls.SystemTrust;

/** Requests JSON documents from the issuer, with bounds on time and size, and without following redirects. Blocks. */
final class IssuerHttp {
    /** For the head of a response, and again for its body. */
    static final Duration TIMEOUT = Duration.ofSeconds(5);

    private static final int MAX_BYTES = 256 * 1024;

    private final Lane timers;
    private final Executors executors;
    private volatile @Nullable SSLSocketFactory sockets;

    /**
     * A response.
     *
     * @param status its HTTP status: 200, or 400 or 401 for a form that was refused
     * @param json its body
     */
    record Response(int status, Map<String, Object> json) {
        /** A field; empty unless it is a string. */
        String text(String field) {
            return json.get(field) instanceof String text ? text : "";
        }
    }

    IssuerHttp(Lane timers, Executors executors) {
        this.timers = timers;
        this.executors = executors;
    }

    static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    static String encode(Map<String, String> form) {
        return form.entrySet().stream()
                .map(field -> field.getKey() + "=" + encode(field.getValue()))
                .collect(Collectors.joining("&"));
    }

    Response get(URI url) throws IOException {
        return send(url, null, "");
    }

    /** Posts a form, with an {@code Authorization} header unless that is empty. */
    Response post(URI url, Map<String, String> form, String authorization) throws IOException {
        return send(url, encode(form), authorization);
    }

    /** An issuer inside an organization often has its certificate from an authority that only the system knows. */
    private SSLSocketFactory sockets() throws IOException {
        SSLSocketFactory factory = sockets;
        if (factory == null) {
            try {
                factory = SystemTrust.context(System.getenv()).getSocketFactory();
            } catch (GeneralSecurityException e) {
                throw new IOException("the trusted certificate authorities cannot be read: " + e.getMessage(), e);
            }
            sockets = factory;
        }
        return factory;
    }

    private Response send(URI url, @Nullable String form, String authorization) throws IOException {
        HttpURLConnection connection = (HttpURLConnection) url.toURL().openConnection();
        if (connection instanceof HttpsURLConnection https) {
            https.setSSLSocketFactory(sockets());
        }
        connection.setConnectTimeout((int) TIMEOUT.toMillis());
        connection.setReadTimeout((int) TIMEOUT.toMillis());
        connection.setInstanceFollowRedirects(false);
        connection.setRequestProperty("Accept", "application/json");
        if (!authorization.isEmpty()) {
            connection.setRequestProperty("Authorization", authorization);
        }
        try {
            int status = status(connection, form);
            boolean refusedForm = form != null && (status == 400 || status == 401);
            if (status != 200 && !refusedForm) {
                throw new IOException("status " + status);
            }
            InputStream body = refusedForm ? connection.getErrorStream() : connection.getInputStream();
            return new Response(status, body == null ? Map.of() : JSONObjectUtils.parse(read(body)));
        } catch (ParseException e) {
            throw new IOException(url + ": the response is not a JSON object", e);
        } catch (IOException e) {
            throw new IOException(
                    url + ": " + (e instanceof UnknownHostException ? "unknown host" : e.getMessage()), e);
        } finally {
            connection.disconnect();
        }
    }

    /** The read timeout alone would not end a head that arrives byte by byte. */
    private int status(HttpURLConnection connection, @Nullable String form) throws IOException {
        Cancellable deadline = timers.schedule(TIMEOUT.plusSeconds(1), connection::disconnect);
        try {
            if (form != null) {
                connection.setDoOutput(true);
                try (OutputStream out = connection.getOutputStream()) {
                    out.write(form.getBytes(StandardCharsets.UTF_8));
                }
            }
            return connection.getResponseCode();
        } finally {
            deadline.cancel();
        }
    }

    private String read(InputStream body) throws IOException {
        long started = executors.nanoTime();
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        byte[] buffer = new byte[8192];
        for (int count = body.read(buffer); count >= 0; count = body.read(buffer)) {
            bytes.write(buffer, 0, count);
            if (bytes.size() > MAX_BYTES) {
                throw new IOException("the response is larger than " + MAX_BYTES + " bytes");
            }
            if (executors.nanoTime() - started > TIMEOUT.toNanos()) {
                throw new IOException("the response took more than " + TIMEOUT.toSeconds() + " s");
            }
        }
        return bytes.toString(StandardCharsets.UTF_8);
    }
}
