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
package org.pinion.config.live;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.OwnSettings;

/** Refuses an assignment that an administrator may not make on one peer through the API, and names the command that works instead. */
final class AdministratorLimits {
    private static final String REST = "api.restapi";
    private static final String CONSOLE = "api.webui";

    private final ConfigRevision running;
    private final SettingAssignment assignment;
    private final String label;
    private final String name;
    private final boolean resets;
    private final @Nullable Section section;

    AdministratorLimits(ConfigRevision running, SettingAssignment assignment, String name, String value) {
        this.running = running;
        this.assignment = assignment;
        this.name = name;
        label = assignment.label();
        resets = value.strip().equals("null");
        section = running.loaded().declared().find(label).orElse(null);
    }

    /** Refuses what belongs to the whole cluster. */
    void requireOwnKeys() {
        for (SettingKey key : assignment.keys()) {
            String setting = label + "." + key.path();
            boolean isSet = running.loaded().policy().source(setting).isPresent();
            if (isSet || Objects.requireNonNull(section).isClusterWide(key)) {
                refuseAsAWhole();
                String command = resets
                        ? "unset " + setting
                        : "set " + setting + (key.secret() ? " -" : " " + OwnSettings.VALUE);
                throw refusal(setting + (isSet ? " is set by the cluster policy" : " is a setting of the whole cluster")
                        + "; change it by itself and without --peer: ipfs-cluster-ctl config " + command);
            }
        }
        if (!Schema.MANY.contains(type()) && !running.runs(label)) {
            throw refusal("it does not run " + label + "; name a peer that does");
        }
    }

    /** Keys that are given together may be valid only together, so the advice keeps them together if the policy takes them all. */
    private void refuseAsAWhole() {
        List<SettingKey> keys = assignment.keys();
        if (!resets && keys.size() > 1 && keys.stream().allMatch(SettingKey::policy)) {
            String value = keys.stream().anyMatch(SettingKey::secret) ? "-" : OwnSettings.VALUE;
            throw refusal("these are settings of the whole cluster; change them without --peer: ipfs-cluster-ctl config"
                    + " set " + name + " " + value);
        }
    }

    /** Refuses what belongs to the owner of the machine. */
    void requireNoOwnerKeys() {
        if (section == null) {
            throw forOwner(label + " has no schema, so only the owner of the peer's machine may change it");
        }
        if (isLocked()) {
            throw forOwner(
                    CONSOLE
                            + ".change_settings is \"nobody\", so only the owner of the peer's machine may change its settings");
        }
        if (!section.keys().isEmpty() && section.keys().stream().allMatch(SettingKey::ownerOnly)) {
            throw forOwner("only the owner of the peer's machine may change " + label);
        }
        for (SettingKey key : assignment.keys()) {
            if (key.ownerOnly()) {
                throw forOwner("only the owner of the peer's machine may change " + label + "." + key.path());
            }
            if (JsonTree.compact(key.find(assignment.document().section(label))).contains("/unix/")) {
                throw forOwner("a Unix socket is a file, so only the owner of the peer's machine may name one");
            }
        }
    }

    /** Saving one key of a component that was swapped in would leave two of its type in the file. */
    void requireSavedSwap(ConfigDocument file) {
        boolean isUnsaved = running.document().section(label) != null && file.section(label) == null;
        Map<?, ?> others = file.section(type());
        if (isUnsaved && !Schema.MANY.contains(type()) && others != null && !others.isEmpty()) {
            throw refusal(
                    "the swap to " + label
                            + " is not saved. First run on the peer's machine: ipfs-cluster-service shell -c cluster:config-save");
        }
    }

    private String type() {
        return label.split("\\.", 2)[0];
    }

    /** The owner's switch for the console holds for every change through the API, also while the console is not installed. */
    private boolean isLocked() {
        Map<?, ?> unchecked = running.loaded().unknown().get(CONSOLE);
        return "nobody"
                .equals(
                        unchecked == null
                                ? running.loaded().values(CONSOLE).get("change_settings")
                                : unchecked.get("change_settings"));
    }

    /** Refuses a change after which the REST API may no longer serve the caller. */
    void requireApiReachable(ConfigRevision next) {
        if (!label.equals(REST) || !running.runs(REST)) {
            return;
        }
        if (!next.runs(REST) || assignment.keys().stream().anyMatch(key -> narrows(key, next))) {
            throw refusal(
                    "this change of " + REST + " could cut you off from the peer. Contact another member with --host"
                            + " and name this one with --peer, or run on this one's machine: " + shellCommand());
        }
    }

    private boolean narrows(SettingKey key, ConfigRevision next) {
        SettingValues before = running.wanted(REST);
        SettingValues after = next.wanted(REST);
        String path = key.path();
        if (path.endsWith("listen_multiaddress")) {
            List<String> kept = after.texts(path);
            return !before.texts(path).stream()
                    .allMatch(address -> kept.contains(address) || kept.contains(onAllInterfaces(address)));
        }
        if (path.equals("allowed_hosts")) {
            return !before.texts(path).stream()
                    .allMatch(name -> name.equals("*") || after.texts(path).contains(name));
        }
        return path.equals("ssl_acme") && before.bool(path) != after.bool(path);
    }

    private static String onAllInterfaces(String address) {
        return address.replaceFirst("^/ip4/[^/]+", "/ip4/0.0.0.0").replaceFirst("^/ip6/[^/]+", "/ip6/::");
    }

    private ClusterException forOwner(String reason) {
        return refusal(reason + ". Run on that machine: " + shellCommand());
    }

    private String shellCommand() {
        boolean mayHoldSecret = section == null || assignment.keys().stream().anyMatch(SettingKey::secret);
        String value = resets ? "null" : mayHoldSecret ? "SECRET" : OwnSettings.VALUE;
        return "ipfs-cluster-service shell -c 'cluster:config-set " + name + " " + value + "; cluster:config-save'";
    }

    private static ClusterException refusal(String message) {
        return new ClusterException(ErrorCode.BAD_REQUEST, message);
    }
}
