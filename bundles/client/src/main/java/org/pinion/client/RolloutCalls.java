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
import java.util.Map;
import java.util.function.Consumer;
import org.pinion.json.model.plugins.PluginStatus;
import org.pinion.json.model.plugins.RolloutProgress;

/**
 * Installs plugins and swaps components on all members, one at a time. The calls need an authenticated administrator. Any thread. A change
 * blocks until it has ended, passes each line to {@code progress}, and throws {@link ApiException} if it has failed and was rolled back.
 */
public final class RolloutCalls {
    private final DocumentCalls calls;

    RolloutCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /**
     * How a plugin runs.
     *
     * @param settings values by keys such as {@code api.greeter.salutation}, which are merged into those of the current version
     * @param secrets further settings, which the logs do not show
     * @param tags the tags that a peer needs; empty for all peers
     */
    public record PluginOptions(Map<String, String> settings, Map<String, String> secrets, Map<String, String> tags) {
        /** On all peers, with the settings that it has. */
        public static final PluginOptions NONE = new PluginOptions(Map.of(), Map.of(), Map.of());

        @Override
        public String toString() {
            return "settings " + settings + ", secrets " + secrets.keySet() + ", tags " + tags;
        }
    }

    /** Installs or updates a plugin from a bundle or a KAR of at most 64 MiB. */
    public RolloutProgress add(String name, byte[] content, PluginOptions options, Consumer<RolloutProgress> progress) {
        DocumentRequest request = calls.request("POST", "/plugins")
                .with("file", name)
                .with("name", name)
                .with("all-peers", options.tags().isEmpty())
                .withUnlessEmpty("set", pairs(options.settings()))
                .withUnlessEmpty("set-secret", pairs(options.secrets()))
                .withUnlessEmpty("tag", pairs(options.tags()));
        return await(request.withBody(content), progress);
    }

    private static List<String> pairs(Map<String, String> values) {
        return values.entrySet().stream()
                .map(one -> one.getKey() + "=" + one.getValue())
                .toList();
    }

    /** The state of each plugin on each member. */
    public List<PluginStatus> list() {
        return calls.request("GET", "/plugins").list(PluginStatus.class);
    }

    /** Uninstalls a plugin, and unpins its files. */
    public RolloutProgress remove(String name, Consumer<RolloutProgress> progress) {
        return await(calls.request("DELETE", "/plugins/{name}", name), progress);
    }

    /** Installs the previous version of a plugin again. */
    public RolloutProgress rollBack(String name, Consumer<RolloutProgress> progress) {
        return await(calls.request("POST", "/plugins/{name}/rollback", name), progress);
    }

    /** Replaces a component, such as the {@code pintracker} by {@code map}. Without {@code save}, that lasts until each member's next start. */
    public RolloutProgress swap(String type, String implementation, boolean save, Consumer<RolloutProgress> progress) {
        return await(
                calls.request("POST", "/components/swap")
                        .with("type", type)
                        .with("implementation", implementation)
                        .with("save", save),
                progress);
    }

    /** Checks whether all members could change their consensus to {@code crdt} or {@code raft}, and fails with what prevents it. */
    public RolloutProgress checkConsensusSwap(String target) {
        return await(
                calls.request("POST", "/components/swap")
                        .with("type", "consensus")
                        .with("implementation", target)
                        .with("dry-run", true),
                progress -> {});
    }

    private static RolloutProgress await(DocumentRequest request, Consumer<RolloutProgress> progress) {
        return request.await(RolloutProgress.class, RolloutProgress::done, progress);
    }
}
