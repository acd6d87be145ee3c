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
package org.pinion.client;

import java.util.List;
import org.pinion.json.model.policy.PolicyChange;
import org.pinion.json.model.policy.PolicySetting;

/**
 * Reads and changes the settings that apply to the whole cluster. A key is a section, or a setting such as {@code
 * maintenance.trash.retention}. See {@link ClusterTopics} for threads and errors.
 */
public final class PolicyCalls {
    private final DocumentCalls calls;

    PolicyCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The settings that the policy can set, with their values and sources on the contacted peer. */
    public List<PolicySetting> list() {
        return calls.request("GET", "/config/policy").list(PolicySetting.class);
    }

    /** One setting, or those of a section. */
    public List<PolicySetting> list(String key) {
        return calls.request("GET", "/config/policy").with("key", key).list(PolicySetting.class);
    }

    /** Changes a setting on all present and future peers. The value is text such as {@code 48h}, or JSON. */
    public PolicyChange set(String key, String value) {
        return calls.request("POST", "/config/policy/{key}", key).send(new NewValue(value), PolicyChange.class);
    }

    /** Takes a setting out of the policy, so that each peer uses its own value. */
    public PolicyChange unset(String key) {
        return calls.request("DELETE", "/config/policy/{key}", key).one(PolicyChange.class);
    }

    private record NewValue(String value) {}
}
