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

import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.Documents;
import org.pinion.json.model.policy.PolicyChange;
import org.pinion.json.model.policy.PolicySetting;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.part.Part;

/** The routes of {@code config get}, {@code config set} and {@code config unset} for the policy. A value may be a secret, so it travels in the body. */
record PolicyEndpoints(Part<PolicySettings> settings, PolicyWriter writer, PolicyConfirmation confirmation) {
    private static final String PATH = "/config/policy";
    private static final String TAG = "maintenance";

    static List<Declaration<PolicyEndpoints>> declarations() {
        Parameter key = Parameter.path("key", "A key such as maintenance.trash.retention, or a section");
        return List.of(
                Endpoint.get(
                                "GetPolicy",
                                PATH,
                                "Lists the settings that the cluster policy can set, with their sources on this peer")
                        .tag(TAG)
                        .parameters(Parameter.query("key", ApiSchema.STRING, "Only this key or section"))
                        .response(Documents.array(PolicySetting.class))
                        .jsonOf((self, call) -> self.list(call.text("key"))),
                Endpoint.post("SetPolicy", PATH + "/{key}", "Changes a setting on all present and future peers")
                        .tag(TAG)
                        .sensitive()
                        .parameters(key)
                        .request(Payload.json(ApiSchema.OBJECT.field("value", ApiSchema.STRING)))
                        .response(Documents.json(PolicyChange.class))
                        .jsonOf((self, call) -> self.change(call, value(call))),
                Endpoint.delete(
                                "UnsetPolicy",
                                PATH + "/{key}",
                                "Takes a setting out of the policy, so that each peer uses its own value")
                        .tag(TAG)
                        .sensitive()
                        .parameters(key)
                        .response(Documents.json(PolicyChange.class))
                        .jsonOf((self, call) -> self.change(call, null)));
    }

    private List<PolicySetting> list(String key) {
        List<PolicySetting> found = settings.get().settings().stream()
                .filter(setting -> key.isEmpty() || (setting.key() + ".").startsWith(key + "."))
                .map(setting -> new PolicySetting(setting.key(), setting.value(), setting.from()))
                .toList();
        if (found.isEmpty()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    key
                            + " is not a setting of the cluster policy; \"config get\" lists those, and \"config get --peer NAME\" the others");
        }
        return found;
    }

    static String value(EndpointCall call) throws IOException {
        if (call.body().get("value") instanceof String value) {
            return value;
        }
        throw new ClusterException(
                ErrorCode.BAD_REQUEST, "the body needs the string \"value\", as in {\"value\": \"48h\"}");
    }

    private PolicyChange change(EndpointCall call, @Nullable String value) {
        PolicyWriter.Written written = writer.write(call.text("key"), value);
        if (written.entries().isEmpty()) {
            return new PolicyChange(List.of(), 0, 0, List.of("the policy does not set " + call.text("key")));
        }
        call.exchange().auditTarget(String.join(", ", written.lines()));
        return confirmation.confirm(written);
    }
}
