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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.pinion.config.check.UnauthenticatedListeners.Finding;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.AssignedValues;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingKey.Applies;
import org.pinion.config.view.EffectiveSettings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.OwnSettings;

/** Applies and saves an administrator's changes of this peer's settings, within the {@link AdministratorLimits}. Any thread. */
final class RunningOwnSettings implements OwnSettings {
    private final RunningConfig config;

    RunningOwnSettings(RunningConfig config) {
        this.config = config;
    }

    @Override
    public List<Entry> list(String key) {
        ConfigRevision running = config.current();
        List<Entry> found = EffectiveSettings.ofRunning(running, config.file()).stream()
                .filter(entry -> key.isEmpty() || (entry.running().key() + ".").startsWith(key + "."))
                .toList();
        if (found.isEmpty()) {
            String label = AssignedValues.label(key);
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    running.runs(label) ? "there is no setting " + key : "it runs no section " + label);
        }
        return found;
    }

    @Override
    public void check(String key, String value, boolean servesCaller) {
        synchronized (config) {
            checked(key, value, servesCaller);
        }
    }

    private SettingAssignment checked(String key, String value, boolean servesCaller) {
        SettingAssignment assignment = config.assignment(key, value);
        AdministratorLimits limits = new AdministratorLimits(config.current(), assignment, key, value);
        limits.requireOwnKeys();
        // This comes before the refusals that advise saving in the shell.
        config.saveObstacle().or(this::writeProtection).ifPresent(obstacle -> {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "the change cannot be saved, so it was not made: " + obstacle);
        });
        limits.requireNoOwnerKeys();
        limits.requireSavedSwap(ConfigDocument.copyOf(config.file()));
        ConfigRevision next = config.validated(assignment);
        if (servesCaller) {
            limits.requireApiReachable(next);
        }
        return assignment;
    }

    /** Saving renames a new file over the old one, which the mode of the old one would not prevent. */
    private Optional<String> writeProtection() {
        Path file = config.current().loaded().folder().resolve(ServiceFile.FILE);
        try {
            boolean isWritable = Files.isWritable(file)
                    && PosixFilePermissions.toString(Files.getPosixFilePermissions(file))
                            .contains("w");
            return isWritable
                    ? Optional.empty()
                    : Optional.of(file + " is read-only; make it writable, or change it where it comes from");
        } catch (IOException e) {
            return Optional.of(LoadedConfig.text(e));
        }
    }

    @Override
    public Saved change(String key, String value, boolean servesCaller) {
        synchronized (config) {
            SettingAssignment assignment = checked(key, value, servesCaller);
            List<Finding> wereOpen = config.unauthenticated();
            RunningConfig.Applied applied;
            try {
                applied = config.setAndSave(key, value);
            } catch (IOException e) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "service.json cannot be written, so the change was undone: " + LoadedConfig.text(e),
                        e);
            }
            ConfigRevision after = config.current();
            List<String> warnings = new ArrayList<>(applied.warnings());
            warnings.addAll(assignment.missingFeatures(after));
            config.unauthenticated().stream()
                    .filter(open -> !wereOpen.contains(open))
                    .forEach(open -> warnings.add(open.line()));
            String changes = applied.changes().stream()
                    .map(change -> change.key() + change.what())
                    .collect(Collectors.joining(", "));
            return new Saved(
                    applied.warnings().isEmpty() ? effect(assignment, after) : Effect.UNCONFIRMED,
                    changes.isEmpty() ? key + ": unchanged" : changes,
                    warnings);
        }
    }

    /** It compares with the running values, so a repeated change still needs its restart. */
    private static Effect effect(SettingAssignment assignment, ConfigRevision after) {
        String label = assignment.label();
        List<SettingKey> keys = assignment.keys();
        if (!after.runs(label)) {
            return assignment.removesSection() ? Effect.IN_FORCE : Effect.NO_EFFECT;
        }
        if (!assignment.missingFeatures(after).isEmpty()
                || (!keys.isEmpty() && keys.stream().allMatch(key -> key.applies() == Applies.NEVER))) {
            return Effect.NO_EFFECT;
        }
        return keys.stream().anyMatch(key -> after.awaitsRestart(label, key)) ? Effect.NEEDS_RESTART : Effect.IN_FORCE;
    }
}
