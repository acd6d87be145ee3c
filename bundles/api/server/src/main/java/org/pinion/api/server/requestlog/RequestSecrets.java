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
package org.pinion.api.server.requestlog;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.StringJoiner;
import org.pinion.common.Redaction;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.internal.HeaderValue.Percent;

/** Finds the secrets in a request, and applies {@link Redaction} to what is logged about it. Pure. */
public final class RequestSecrets {
    private RequestSecrets() {}

    /** An error message without secrets, and without the query of the request that it may quote. */
    public static String message(HttpApi api, Exchange.Request request, String message) {
        List<String> secrets = new ArrayList<>();
        request.query().forEach((name, values) -> {
            if (isSecret(api, request.path(), name)) {
                secrets.addAll(values);
            }
        });
        request.headers().forEach((name, values) -> {
            if (Redaction.isSecretParameter(name)) {
                secrets.addAll(values);
            }
        });
        api.secretParameters()
                .forEach(name -> request.header(name.toLowerCase(Locale.ROOT)).ifPresent(secrets::add));
        int query = request.rawTarget().indexOf('?');
        String shown = query < 0 ? message : message.replace(request.rawTarget().substring(query), "");
        return Redaction.redact(Redaction.hide(shown, secrets));
    }

    /** The path and the query as they were sent, except for the parts that hold secrets. */
    static String target(HttpApi api, String raw) {
        int query = raw.indexOf('?');
        if (query < 0) {
            return redactEncoded(raw);
        }
        String path = raw.substring(0, query);
        StringJoiner shown = new StringJoiner("&", redactEncoded(path) + "?", "");
        for (String pair : raw.substring(query + 1).split("&", -1)) {
            int equals = pair.indexOf('=');
            if (equals >= 0 && isSecret(api, path, decode(pair.substring(0, equals)))) {
                // The rest goes too: it is part of the secret if the client did not encode an ampersand.
                return shown.add(pair.substring(0, equals + 1) + Redaction.HIDDEN)
                        .toString();
            }
            shown.add(redactEncoded(pair));
        }
        return shown.toString();
    }

    /** Kubo takes the values of its settings and the keys of pinning services as plain arguments. */
    private static boolean isSecret(HttpApi api, String path, String name) {
        return name.equals("arg") && path.startsWith("/api/v0/")
                ? path.startsWith("/api/v0/config") || path.startsWith("/api/v0/pin/remote/service")
                : api.secretParameters().contains(name) || Redaction.isSecretParameter(name);
    }

    /** A part of a URL as it was sent, without what has the form of a secret. */
    public static String redactEncoded(String raw) {
        String decoded = decode(raw);
        String clean = Redaction.redact(decoded);
        return clean.equals(decoded) ? raw : clean.replace(" ", "%20");
    }

    private static String decode(String raw) {
        return Objects.requireNonNullElse(Percent.decode(raw, false), raw);
    }
}
