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
package org.pinion.webhooks;

import java.net.URI;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import org.pinion.common.Hmac;
import org.pinion.common.RandomBytes;
import org.pinion.toolkit.credential.Creator;

/**
 * A receiver of webhooks.
 *
 * @param name unique in the cluster
 * @param id 16 random hex digits, so that a new target does not inherit the queue of an earlier one with its name
 * @param url where requests go
 * @param events the names of the subscribed events
 * @param createdMillis when it was added
 * @param secret {@code whsec_} and the signing key in base64
 * @param creator with whom it ends
 * @param epoch that of the secret; see {@link org.pinion.toolkit.credential.SecretEpochs}
 */
record WebhookTarget(
        String name,
        String id,
        URI url,
        List<String> events,
        long createdMillis,
        String secret,
        Creator creator,
        int epoch) {

    private static final String SECRET_PREFIX = "whsec_";
    private static final String HMAC = "HmacSHA256";
    private static final int MAX_URL_CHARS = 2048;
    private static final int MAX_PORT = 65_535;

    WebhookTarget {
        if (!name.matches("[A-Za-z0-9][A-Za-z0-9._-]{0,63}")) {
            throw new IllegalArgumentException(
                    "the name of a webhook must be 1 to 64 letters, digits, dots, dashes and underscores, such as ci");
        }
        if (!id.matches("[0-9a-f]{16}") || !secret.matches(SECRET_PREFIX + "[A-Za-z0-9+/]{43}=")) {
            throw new IllegalArgumentException("the ID or the secret of the webhook " + name + " is malformed");
        }
        events = List.copyOf(events);
    }

    /**
     * A target with a new secret.
     *
     * @param events empty for all
     * @throws IllegalArgumentException if the name or the URL is unusable
     */
    static WebhookTarget create(
            String name, String url, List<String> events, long nowMillis, Creator creator, int epoch) {
        return new WebhookTarget(
                name,
                RandomBytes.hex(Long.BYTES),
                parseUrl(url),
                events.isEmpty()
                        ? EventType.texts()
                        : events.stream().distinct().toList(),
                nowMillis,
                newSecret(),
                creator,
                epoch);
    }

    /** The same target with a new secret. */
    WebhookTarget renewed(int currentEpoch) {
        return new WebhookTarget(name, id, url, events, createdMillis, newSecret(), creator, currentEpoch);
    }

    private static String newSecret() {
        return SECRET_PREFIX + Base64.getEncoder().encodeToString(RandomBytes.of(32));
    }

    /** The errors do not repeat the URL, which may hold a credential. */
    static URI parseUrl(String text) {
        if (text.length() > MAX_URL_CHARS) {
            throw new IllegalArgumentException(
                    "the URL has " + text.length() + " characters; the limit is " + MAX_URL_CHARS);
        }
        URI url;
        try {
            url = new URI(new URI(text).toASCIIString());
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException("the URL is malformed: " + e.getReason());
        }
        boolean web = "http".equals(url.getScheme()) || "https".equals(url.getScheme());
        if (!web || url.getHost() == null || url.getPort() == 0 || url.getPort() > MAX_PORT) {
            throw new IllegalArgumentException(
                    "the URL must begin with http:// or https:// and a valid host and port, as in https://example.org/hook");
        }
        if (url.getRawUserInfo() != null) {
            throw new IllegalArgumentException(
                    "the URL must not contain a user or a password; let the receiver verify the signature instead");
        }
        return url;
    }

    boolean wants(EventType type) {
        return events.contains(type.text());
    }

    boolean watchesPins() {
        return wants(EventType.PIN_REPLICATED) || wants(EventType.PIN_FAILED);
    }

    /** The ID of a message as 32 hex digits. Every peer derives the same one from the facts that identify the event. */
    String messageId(EventType type, String facts) {
        return HexFormat.of().formatHex(hmac("id\n" + type.text() + "\n" + facts), 0, 16);
    }

    /**
     * The value of the header {@code webhook-signature}.
     *
     * @spec https://www.standardwebhooks.com "Signature scheme"
     */
    String signature(String webhookId, long timestampSeconds, String body) {
        return "v1," + Base64.getEncoder().encodeToString(hmac(webhookId + "." + timestampSeconds + "." + body));
    }

    private byte[] hmac(String text) {
        byte[] key = Base64.getDecoder().decode(secret.substring(SECRET_PREFIX.length()));
        return Hmac.withKey(HMAC, key).doFinal(text.getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public String toString() {
        return "webhook " + name;
    }
}
