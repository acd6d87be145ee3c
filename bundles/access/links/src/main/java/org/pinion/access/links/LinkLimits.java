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
package org.pinion.access.links;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/** Bounds the lifetime and the number of links. Pure. */
final class LinkLimits {
    static final Duration MAX_LIFETIME = Duration.ofDays(365);
    static final int MAX_VALID_PER_USER = 500;

    /** The rows of ended links count too, or creating and revoking in turn would fill the records. */
    static final int MAX_ROWS_PER_USER = 2_000;

    static final int MAX_ROWS = 20_000;

    /** Go's durations have no days. */
    private static final Pattern DAYS = Pattern.compile("([0-9]{1,6})d([0-9].*)?");

    private static final String ENDED_ROWS =
            "; a link counts until a day after its expiry, even if it was revoked, so try again later";

    private LinkLimits() {}

    /** Reads a lifetime such as {@code 7d}, {@code 1d12h} or {@code 30m}. */
    static Duration lifetime(String text) {
        Matcher days = DAYS.matcher(text);
        Duration lifetime;
        try {
            lifetime = days.matches()
                    ? GoDuration.parse(Objects.requireNonNullElse(days.group(2), "0"))
                            .plusDays(Long.parseLong(days.group(1)))
                    : GoDuration.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, invalidLifetime(text), e);
        }
        if (lifetime.toSeconds() < 1 || lifetime.compareTo(MAX_LIFETIME) > 0) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, invalidLifetime(text));
        }
        return lifetime;
    }

    private static String invalidLifetime(String text) {
        return "expire-in is " + ContentReferences.quote(text) + "; give a duration from 1s to " + MAX_LIFETIME.toDays()
                + "d, such as 30m, 12h or 7d";
    }

    /** Refuses a further link of a user. All operators count as the user with the empty name. */
    static void checkRoom(List<LinkRow> all, String user, Predicate<LinkRow> isValid) {
        List<LinkRow> own =
                all.stream().filter(link -> link.user().equals(user)).toList();
        String who = user.isEmpty() ? "the operator" : "the user " + user;
        long valid = own.stream().filter(isValid).count();
        if (valid >= MAX_VALID_PER_USER) {
            throw full(who + " has " + valid + " valid links", MAX_VALID_PER_USER, "; revoke some with \"share rm\"");
        }
        if (own.size() >= MAX_ROWS_PER_USER) {
            throw full(who + " has " + own.size() + " recorded links", MAX_ROWS_PER_USER, ENDED_ROWS);
        }
        if (all.size() >= MAX_ROWS) {
            throw full("the cluster has " + all.size() + " recorded links", MAX_ROWS, ENDED_ROWS);
        }
    }

    private static HttpStatusException full(String state, int limit, String next) {
        return new HttpStatusException(409, state + ", and the limit is " + limit + next);
    }
}
