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
package org.pinion.policy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.json.model.policy.PeerSetting;
import org.pinion.json.model.policy.PeerSettingChange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.OwnSettings;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.query.Query;

/** Reads or changes this peer's own settings for a member, which may be this peer. Any thread; blocks. */
final class PeerSettingsHandler
        implements BiFunction<PeerId, PeerSettingsHandler.Request, PeerSettingsHandler.Response> {
    /** A change may wait 30 s for its components, and as long for the change before it. */
    static final Query<Request, Response> QUERY =
            new Query<>("config.peer", Request.class, Response.class, Duration.ofSeconds(75));

    static final String REFUSED = "refused";

    private static final Pattern PLAIN_VALUE = Pattern.compile("[\\w.*-]{1,40}");

    private final Parts parts;

    /**
     * A request to one peer.
     *
     * @param value null to read
     * @param user who asked the sender, for the audit log
     */
    record Request(
            String key,
            @DocumentField(optional = true) @Nullable String value,
            String user) {}

    /** The fields of {@link PeerSettingChange}, and the settings that were read. */
    record Response(String status, String message, List<String> warnings, List<PeerSetting> settings) {
        static Response failure(String status, String message) {
            return new Response(status, message, List.of(), List.of());
        }
    }

    PeerSettingsHandler(Parts parts) {
        this.parts = parts;
    }

    /** Serves another peer. A change is also recorded here, so that this peer's log does not depend on the sender's. */
    @Override
    public Response apply(PeerId sender, Request request) {
        MembershipSnapshot members = parts.of(Members.class).get().snapshot();
        boolean isFollower = parts.of(ClusterConfig.class).get().settings().followerMode();
        Response response = isFollower || !members.of(sender).writes()
                ? Response.failure(
                        REFUSED,
                        isFollower
                                ? "it is a follower, whose settings belong to its owner"
                                : "it does not count the contacted peer as a member")
                : serve(request, false);
        AuditLog log = parts.of(AuditLog.class).now();
        if (request.value != null && log != null) {
            boolean isRefused = response.status.equals(REFUSED);
            log.record(new AuditEntry(
                    Caller.operator(request.user, "peer " + members.of(sender).name()),
                    sender.toString(),
                    "cluster",
                    "ConfigSet",
                    isRefused ? request.key : audited(request),
                    isRefused ? 400 : 200,
                    isRefused ? "the contacted peer showed the reason" : ""));
        }
        return response;
    }

    /** Names an accepted change, which has no secret key. Longer values, maps and URLs may still hold credentials. */
    static String audited(Request request) {
        String value = Objects.toString(request.value, "");
        return request.key + (PLAIN_VALUE.matcher(value).matches() ? "=" + value : "");
    }

    /** Serves a request; {@code servesCaller} says that it came through this peer's API. */
    Response serve(Request request, boolean servesCaller) {
        OwnSettings own = parts.of(PolicySettings.class).get().own();
        try {
            if (request.value == null) {
                List<PeerSetting> settings = new ArrayList<>();
                for (OwnSettings.Entry entry : own.list(request.key)) {
                    ConfigFiles.Setting running = entry.running();
                    settings.add(new PeerSetting(running.key(), running.value(), running.from(), entry.afterRestart()));
                }
                return new Response("", "", List.of(), settings);
            }
            OwnSettings.Saved saved = own.change(request.key, request.value, servesCaller);
            return new Response(
                    saved.effect().name().toLowerCase(Locale.ROOT), saved.changes(), saved.warnings(), List.of());
        } catch (ClusterException e) {
            return Response.failure(
                    e.code() == ErrorCode.BAD_REQUEST ? REFUSED : "unknown", String.valueOf(e.getMessage()));
        }
    }
}
