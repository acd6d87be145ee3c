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

import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.Users;
import org.pinion.spi.config.SectionValues;

/**
 * Turns the claims of a verified token into a caller. Pure.
 *
 * @param userClaim the claim that names the user
 * @param roleClaim the claim whose values are looked up in {@code roles}
 * @param roles the role for each value
 * @param defaultRole the role of a user without any of those values; null if such a user is refused
 */
record ClaimMapping(
        String userClaim,
        String roleClaim,
        Map<String, Role> roles,
        @Nullable Role defaultRole) {
    /** No name of a local user has a colon. */
    private static final String PREFIX = "oidc:";

    static ClaimMapping of(SectionValues section) {
        Map<String, Role> roles = new HashMap<>();
        for (Role role : Role.values()) {
            section.texts("roles." + role.text()).forEach(value -> roles.put(value, role));
        }
        String fallback = section.text("default_role");
        return new ClaimMapping(
                section.text("user_claim"),
                section.text("role_claim"),
                Map.copyOf(roles),
                fallback.equals("none") ? null : Role.parse(fallback));
    }

    /**
     * The caller, with the highest role that the claims give.
     *
     * @throws ClusterException {@code UNAUTHORIZED} if they name no user or give no role
     */
    Caller caller(Map<String, ?> claims) {
        if (!(find(claims, userClaim) instanceof String name) || name.isEmpty()) {
            throw JwtVerifier.refused("it has no text in the claim " + userClaim + ", which names the user");
        }
        Object verified = claims.get("email_verified");
        if (userClaim.equals("email")
                && verified != null
                && !verified.toString().equals("true")) {
            throw JwtVerifier.refused("the issuer has not verified its email address");
        }
        String user = PREFIX + escape(name);
        if (user.length() > Users.MAX_NAME_LENGTH) {
            throw JwtVerifier.refused("its user name is longer than " + Users.MAX_NAME_LENGTH + " characters");
        }
        Object value = find(claims, roleClaim);
        Stream<?> values = value instanceof List<?> list ? list.stream() : Stream.ofNullable(value);
        Role role = values.map(one -> roles.get(String.valueOf(one)))
                .filter(Objects::nonNull)
                .max(Comparator.naturalOrder())
                .orElse(defaultRole);
        if (role == null) {
            throw JwtVerifier.refused(
                    "its claim " + roleClaim + " gives " + user + " no role in this cluster; ask an administrator");
        }
        return Caller.user(user, role, "oidc");
    }

    /** A key may itself contain dots, as the URLs do that some issuers use as names of claims. */
    private static @Nullable Object find(Map<?, ?> object, String path) {
        Object found = object.get(path);
        for (int dot = path.indexOf('.'); found == null && dot >= 0; dot = path.indexOf('.', dot + 1)) {
            if (object.get(path.substring(0, dot)) instanceof Map<?, ?> inner) {
                found = find(inner, path.substring(dot + 1));
            }
        }
        return found;
    }

    /** Percent-encodes what a user's name cannot contain. Different texts stay different. */
    private static String escape(String name) {
        if (!StandardCharsets.UTF_8.newEncoder().canEncode(name)) {
            throw JwtVerifier.refused("its user name is not valid Unicode");
        }
        StringBuilder escaped = new StringBuilder();
        for (byte b : name.getBytes(StandardCharsets.UTF_8)) {
            if (b > ' ' && b <= '~' && b != '/' && b != '%') {
                escaped.append((char) b);
            } else {
                escaped.append('%').append(HexFormat.of().withUpperCase().toHexDigits(b));
            }
        }
        return escaped.toString();
    }
}
