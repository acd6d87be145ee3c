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
package org.pinion.toolkit.credential;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.DocumentField;

/**
 * The credential that has created another one, which ends with it. It is a document, so a row can have it as a field. Immutable.
 *
 * @param name names it for a person, such as {@code token ci of alice}
 * @param revocations the keys in {@link org.pinion.spi.access.internal.Users#REVOCATIONS_TABLE} of which any one ends it. They include those of its own creators
 * @param expires null for never
 * @see Creators
 */
public record Creator(
        String name,
        List<String> revocations,
        @DocumentField(optional = true) @Nullable Instant expires) {
    /** The operator, whose creations stay. */
    public static final Creator OPERATOR = new Creator("", List.of(), null);

    /** Begins the key of a revocation that ends a token, but not what it has created. The token's ID follows. */
    public static final String ONLY_ITSELF = "token-only/";

    /** Copies the list. */
    public Creator {
        revocations = List.copyOf(revocations);
    }

    /** Whether what it has created never ends with it. */
    public boolean isOperator() {
        return revocations.isEmpty();
    }

    /** The expiry of a new credential, which is the wanted one or the creator's, whichever comes first. */
    public Instant limit(Instant wanted) {
        return expires != null && expires.isBefore(wanted) ? expires : wanted;
    }

    /** What ends a credential of this creator once another one has got a new secret for it: the end of either. */
    public Creator and(Creator renewer) {
        return isOperator()
                ? renewer
                : new Creator(
                        name,
                        Stream.concat(revocations.stream(), renewer.revocations.stream())
                                .distinct()
                                .toList(),
                        expires == null ? renewer.expires : renewer.limit(expires));
    }

    /** A sentence that tells the user when something new ends, such as "This key"; empty for the operator. */
    public String hint(String subject) {
        return isOperator()
                ? ""
                : subject + " ends with the " + name + (expires == null ? "." : ", at " + expires + " at the latest.");
    }

    /** As one word, for a row that is no document: the name, the expiry and the keys, percent-encoded and joined with commas. */
    public String encode() {
        return Stream.concat(Stream.of(name, Objects.toString(expires, "")), revocations.stream())
                .map(field -> URLEncoder.encode(field, StandardCharsets.UTF_8))
                .collect(Collectors.joining(","));
    }

    /** Reads the result of {@link #encode}, and throws {@link IllegalArgumentException} for another text. */
    public static Creator decode(String word) {
        List<String> fields = Stream.of(word.split(",", -1))
                .map(field -> URLDecoder.decode(field, StandardCharsets.UTF_8))
                .toList();
        try {
            Instant expires = fields.get(1).isEmpty() ? null : Instant.parse(fields.get(1));
            return new Creator(fields.get(0), fields.subList(2, fields.size()), expires);
        } catch (DateTimeParseException | IndexOutOfBoundsException e) {
            throw new IllegalArgumentException("the creator of the credential is malformed", e);
        }
    }
}
