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

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.json.document.Documents;
import org.pinion.json.model.policy.PeerSettingChange;
import org.pinion.json.model.policy.PeerSettingChanges;
import org.pinion.json.model.policy.PeerSettings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.toolkit.internal.MemberState;

/** The routes of {@code config get}, {@code set} and {@code unset} for single peers. They have their own path, so that a mistyped parameter cannot change all peers. */
record PeerSettingsEndpoints(PeerSettingsDispatcher dispatcher) {
    private static final String PATH = "/config/peers";
    private static final String TAG = "maintenance";

    static List<Declaration<PeerSettingsEndpoints>> declarations() {
        Parameter key = Parameter.path("key", "A key such as informer.disk.metric_ttl, or a section");
        Parameter peer = Parameter.query(
                "peer", ApiSchema.PEERS, "Names or IDs with commas between them; a cluster's only member needs none");
        Parameter all = Parameter.query("all", ApiSchema.BOOLEAN, "Also every member");
        return List.of(
                Endpoint.get(
                                "GetPeerSettings",
                                PATH,
                                "Lists the settings of some peers, with their sources and without secrets")
                        .tag(TAG)
                        .parameters(
                                Parameter.query(
                                        "peer",
                                        ApiSchema.PEERS,
                                        "Names or IDs with commas between them; by default this peer"),
                                all,
                                Parameter.query("key", ApiSchema.STRING, "Only this key or section"))
                        .response(Documents.array(PeerSettings.class))
                        .jsonOf((self, call) -> self.dispatcher.list(self.peers(call), call.text("key"))),
                Endpoint.post(
                                "SetPeerSetting",
                                PATH + "/{key}",
                                "Changes a setting on some peers, and saves it in their service.json")
                        .tag(TAG)
                        .sensitive()
                        .parameters(key, peer, all)
                        .request(Payload.json(ApiSchema.OBJECT.field("value", ApiSchema.STRING)))
                        .response(Documents.json(PeerSettingChanges.class))
                        .jsonOf((self, call) -> self.change(call, PolicyEndpoints.value(call))),
                Endpoint.delete(
                                "UnsetPeerSetting",
                                PATH + "/{key}",
                                "Resets a setting or removes a section on some peers, and saves that")
                        .tag(TAG)
                        .sensitive()
                        .parameters(key, peer, all)
                        .response(Documents.json(PeerSettingChanges.class))
                        .jsonOf((self, call) -> self.change(call, "null")));
    }

    private List<MemberState> peers(EndpointCall call) {
        List<String> names = Stream.of(call.text("peer").split(",", -1))
                .map(String::strip)
                .filter(name -> !name.isEmpty())
                .toList();
        return dispatcher.resolve(names, call.flag("all"));
    }

    private PeerSettingChanges change(EndpointCall call, String value) {
        PeerSettingsHandler.Request request = new PeerSettingsHandler.Request(
                call.text("key"), value, call.exchange().caller().user());
        List<PeerSettingChange> results = dispatcher.change(peers(call), request);
        boolean isSaved = results.stream().anyMatch(PeerSettingChange::isSaved);
        call.exchange()
                .auditTarget((isSaved ? PeerSettingsHandler.audited(request) : request.key()) + " on "
                        + results.stream()
                                .map(result -> result.peername() + " (" + result.status() + ")")
                                .collect(Collectors.joining(", ")));
        if (!isSaved) {
            throw failure(results);
        }
        return new PeerSettingChanges(results);
    }

    private static ClusterException failure(List<PeerSettingChange> results) {
        Map<String, StringJoiner> byReason = new LinkedHashMap<>();
        results.forEach(result -> byReason.computeIfAbsent(result.message(), reason -> new StringJoiner(", "))
                .add(result.peername()));
        boolean mayPass =
                results.stream().anyMatch(result -> Set.of("offline", "unknown").contains(result.status()));
        return new ClusterException(
                mayPass ? ErrorCode.UNAVAILABLE : ErrorCode.BAD_REQUEST,
                byReason.entrySet().stream()
                        .map(reason -> reason.getValue() + ": " + reason.getKey())
                        .collect(Collectors.joining("\n")));
    }
}
