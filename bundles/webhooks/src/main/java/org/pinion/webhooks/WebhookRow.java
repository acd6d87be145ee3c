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
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;

/**
 * The record of a {@link WebhookTarget}: ID, time, events, URL, secret, creator and epoch on a line each. The last two are left out
 * for the operator and the first epoch. Later releases may add lines. A sealed row has
 * {@code sealed} in place of the URL, and both sealed lines in base64 in place of the secret.
 */
record WebhookRow(
        String name,
        String id,
        long createdMillis,
        List<String> events,
        String url,
        String secret,
        Creator creator,
        int epoch) {
    static final Table<WebhookRow> TABLE = Table.of("webhooks", RowCodec.text(WebhookRow::encode, WebhookRow::decode))
            .holdingSealedValues()
            .skipUnreadable();

    private static final String SEALED = "sealed";

    static WebhookRow sealed(WebhookTarget target, Sealer sealer) {
        byte[] sealed = sealer.seal(
                urlAndSecret(target.url(), target.secret()).getBytes(StandardCharsets.UTF_8),
                context(target.name(), target.id()));
        return new WebhookRow(
                target.name(),
                target.id(),
                target.createdMillis(),
                target.events(),
                SEALED,
                Base64.getEncoder().encodeToString(sealed),
                target.creator(),
                target.epoch());
    }

    /** The two lines that are sealed. */
    static String urlAndSecret(URI url, String secret) {
        return url + "\n" + secret;
    }

    /** The ID of a copy of the sealed lines. A copy from before a renewal has another one, and so is not used. */
    String copyId() {
        return copyId(id, epoch);
    }

    static String copyId(String id, int epoch) {
        return epoch == 0 ? id : id + "-" + epoch;
    }

    private static String context(String name, String id) {
        return TABLE.name() + "/" + name + "/" + id;
    }

    boolean isSealed() {
        return url.equals(SEALED);
    }

    /** Empty if the row is sealed, and this peer has no sealer or cannot open it. May block on the disk. */
    Optional<WebhookTarget> open(@Nullable Sealer sealer) {
        if (!isSealed()) {
            return Optional.of(target(url, secret));
        }
        byte[] sealed = Base64.getDecoder().decode(secret);
        return Optional.ofNullable(sealer)
                .flatMap(present -> present.open(sealed, context(name, id)))
                .map(opened -> targetOf(new String(opened, StandardCharsets.UTF_8)));
    }

    /** The target with the result of {@link #urlAndSecret}. */
    WebhookTarget targetOf(String urlAndSecret) {
        String[] lines = urlAndSecret.split("\n", -1);
        return target(lines[0], lines[1]);
    }

    private WebhookTarget target(String plainUrl, String plainSecret) {
        return new WebhookTarget(
                name, id, WebhookTarget.parseUrl(plainUrl), events, createdMillis, plainSecret, creator, epoch);
    }

    /** What to do if {@link #open} is empty. */
    String explainLocked() {
        return "this peer cannot decrypt the URL and the secret of the " + this + ", so it cannot send its events; "
                + Keyring.RECOVERY + ", or remove the webhook and add it again";
    }

    /** What to do once its creator has ended. */
    String explainEnded() {
        return "the " + this + " has ended with the " + creator.name()
                + ", and gets no events; remove it, and add it again if it is yours";
    }

    private String encode() {
        return String.join("\n", id, Long.toString(createdMillis), String.join(",", events), url, secret)
                + (creator.isOperator() && epoch == 0 ? "" : "\n" + creator.encode() + "\n" + epoch);
    }

    private static WebhookRow decode(String name, String text) {
        String[] lines = text.split("\n", -1);
        if (lines.length < 5) {
            throw new IllegalArgumentException("it has " + lines.length + " lines instead of 5");
        }
        WebhookRow row = new WebhookRow(
                name,
                lines[0],
                Long.parseLong(lines[1]),
                List.of(lines[2].split(",", -1)),
                lines[3],
                lines[4],
                lines.length > 5 ? Creator.decode(lines[5]) : Creator.OPERATOR,
                lines.length > 6 ? Integer.parseInt(lines[6]) : 0);
        row.open(null); // throws for a malformed row
        return row;
    }

    @Override
    public String toString() {
        return "webhook " + name;
    }
}
