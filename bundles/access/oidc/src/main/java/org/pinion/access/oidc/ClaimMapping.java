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
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.config.SectionValues;

/** Turns the claims of a verified token into a caller, by the settings of one issuer. Pure. */
final class ClaimMapping {
    /** The standard claim, and its namespaced and nested forms. */
    private static final Pattern EMAIL_CLAIM = Pattern.compile("(.*[/.:])?email");

    /** Neither a local user's name nor an entry's has a colon, so the users of different issuers never collide. */
    private final String source;

    private final String audience;
    private final String audienceClaim;
    private final String userClaim;
    private final String roleClaim;
    private final Map<String, Role> roles = new HashMap<>();
    private final @Nullable Role defaultRole;
    private final Map<String, List<?>> required;
    private final boolean assumesEmailVerified;
    private final String publish;

    /**
     * Reads the settings.
     *
     * @param name the name of the issuer's entry; empty for the section's own issuer
     * @param required the allowed values of each required claim
     */
    ClaimMapping(String name, SectionValues settings, Map<String, List<?>> required) {
        this.required = required;
        source = name.isEmpty() ? "oidc" : "oidc-" + name;
        audience = settings.text("audience");
        audienceClaim = settings.text("audience_claim");
        userClaim = settings.text("user_claim");
        roleClaim = settings.text("role_claim");
        for (Role role : Role.values()) {
            settings.texts("roles." + role.text()).forEach(value -> roles.put(value, role));
        }
        String fallback = settings.text("default_role");
        defaultRole = fallback.equals("none") ? null : Role.parse(fallback);
        assumesEmailVerified = settings.flag("assume_email_verified");
        publish = settings.text("publish");
    }

    /** The role of a user without a mapped value; null if such a user is refused. */
    @Nullable
    Role defaultRole() {
        return defaultRole;
    }

    Set<String> requiredClaims() {
        return required.keySet();
    }

    /**
     * The caller, with the highest role that the claims give.
     *
     * @throws ClusterException {@code UNAUTHORIZED} with the reason
     */
    Caller caller(Map<String, ?> claims) {
        requireAudience(claims);
        required.forEach((claim, allowed) -> {
            List<String> values = values(claims, claim);
            if (values.stream().noneMatch(allowed::contains)) {
                throw JwtVerifier.refused("its claim " + claim + " is "
                        + (values.isEmpty() ? "missing" : JwtVerifier.printable(String.join(", ", values)))
                        + ", which required_claims does not allow");
            }
            requireVerified(claims, claim);
        });
        if (!(find(claims, userClaim) instanceof String name) || name.isEmpty()) {
            throw JwtVerifier.refused("it has no text in the claim " + userClaim + ", which names the user");
        }
        requireVerified(claims, userClaim);
        String user = source + ":" + escape(name);
        if (user.length() > Users.MAX_NAME_LENGTH) {
            throw JwtVerifier.refused("its user name is longer than " + Users.MAX_NAME_LENGTH + " characters");
        }
        return new Caller(
                Caller.Kind.USER,
                user,
                role(claims, user),
                source,
                publish.isEmpty() ? Map.of() : Map.of(Caller.PUBLISH_NAME, publish));
    }

    private void requireAudience(Map<String, ?> claims) {
        List<String> named = values(claims, audienceClaim);
        if (!named.contains(audience)) {
            throw JwtVerifier.refused(
                    "its audience is " + JwtVerifier.printable(named.toString()) + " instead of " + audience
                            + (audience.equals(claims.get("azp"))
                                    ? "; add that audience at the issuer, or set audience_claim to azp"
                                    : ""));
        }
    }

    private Role role(Map<String, ?> claims, String user) {
        List<String> values = values(claims, roleClaim);
        Optional<Role> mapped =
                values.stream().map(roles::get).filter(Objects::nonNull).max(Comparator.naturalOrder());
        if (mapped.isPresent() && isVerified(claims, roleClaim)) {
            return mapped.get();
        }
        if (defaultRole != null) {
            return defaultRole;
        }
        String advice = "ask an administrator";
        if (!values.isEmpty()) {
            requireVerified(claims, roleClaim);
        } else if (find(claims, "_claim_names." + roleClaim) != null) {
            advice =
                    "the issuer has left the claim out because it has too many values, so have it send only those for this application";
        } else if (find(claims, roleClaim) == null) {
            advice =
                    "the claim is missing, so ask an administrator, who may have to add a scope such as groups to scopes";
        }
        throw JwtVerifier.refused("its claim " + roleClaim + " gives " + user + " no role in this cluster; " + advice);
    }

    /** Many issuers let users enter any address. Some send the flag as a string. */
    private boolean isVerified(Map<String, ?> claims, String claim) {
        if (!EMAIL_CLAIM.matcher(claim).matches()) {
            return true;
        }
        Object verified = find(claims, claim + "_verified");
        if (verified == null && Objects.equals(find(claims, claim), claims.get("email"))) {
            verified = claims.get("email_verified");
        }
        return verified == null ? assumesEmailVerified : verified.toString().equals("true");
    }

    private void requireVerified(Map<String, ?> claims, String claim) {
        if (!isVerified(claims, claim)) {
            throw JwtVerifier.refused(
                    "the issuer has not verified its email address, because " + claim
                            + "_verified is not true; if the issuer verifies all addresses and omits that claim, set assume_email_verified");
        }
    }

    private static List<String> values(Map<String, ?> claims, String claim) {
        Object value = find(claims, claim);
        Stream<?> values = value instanceof List<?> list ? list.stream() : Stream.ofNullable(value);
        return values.map(String::valueOf).toList();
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
