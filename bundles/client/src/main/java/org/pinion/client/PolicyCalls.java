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

PolicyCalls(DocumentCalls calls) { this.calls = calls; }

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
