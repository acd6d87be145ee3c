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
package org.pinion.plugins;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.AddTarget;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** Turns an administrator's commands into revisions. Thread-safe; methods block until the revision is durable, and refuse to run at the same time. */
final class PluginChanges {
    private static final int MAX_TAG_CHARS = 1000;

    private final PluginServices services;
    private final PluginStore store;
    private final Part<TargetedAdder> adder;
    private final Executors executors;
    private final AtomicBoolean busy = new AtomicBoolean();

    /**
     * The options of an upload.
     *
     * @param settings they are merged into those of the current version
     * @param tags null to keep those of the current version
     */
    record Upload(
            String name,
            String file,
            PluginSettings settings,
            @Nullable Map<String, String> tags) {}

    PluginChanges(PluginServices services, Parts parts, Executors executors) {
        this.services = services;
        this.executors = executors;
        store = services.store();
        adder = parts.of(TargetedAdder.class);
    }

    static Map<String, String> parseTags(List<String> texts) {
        Map<String, String> tags = new TreeMap<>();
        for (String text : texts) {
            String[] parts = text.split("=", 2);
            if (parts.length < 2
                    || parts[0].isEmpty()
                    || tags.put(parts[0], parts[1]) != null
                    || tags.toString().length() > MAX_TAG_CHARS) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "--tag takes each tag once, as in region=eu, and " + MAX_TAG_CHARS
                                + " characters in all, but got \"" + text + "\"");
            }
        }
        return tags;
    }

    /**
     * Returns the current revision, which is finished, if the upload equals it.
     *
     * @param hasFailed whether a member reports that the plugin has failed, in which case the same upload is another attempt
     */
    PluginRevision add(Caller caller, Upload upload, InputStream content, BooleanSupplier hasFailed) {
        return exclusively(caller, upload.name, history -> {
            Optional<PluginRelease> current = history.current().map(PluginRevision::release);
            String sealed = current.map(PluginRelease::settings).orElse("");
            PluginSettings earlier = PluginSettings.open(upload.name, sealed, services.sealer());
            PluginSettings merged = earlier.with(upload.settings);
            // Sealing is randomized, and equal releases have to be recognizable.
            String settings = merged.equals(earlier) ? sealed : merged.seal(upload.name, services.sealer());
            Map<String, String> tags = upload.tags != null
                    ? upload.tags
                    : current.map(PluginRelease::tags).orElse(Map.of());
            Received received = receive(upload, content);
            Pin pin = received.pin;
            PluginRelease release =
                    new PluginRelease(pin.cid(), received.file.extension(), received.file.version(), settings, tags);
            if (current.equals(Optional.of(release)) && !hasFailed.getAsBoolean()) {
                return history.current().orElseThrow();
            }
            PluginRevision revision = write(caller, upload.name, release);
            try {
                services.pins().claim(revision, pin.cid(), pin.allocations());
            } catch (ClusterException leftToTheCoordinator) {
                // It claims the file too, and the client learns the result from the rollout.
            }
            return revision;
        });
    }

    private record Received(PluginFile file, Pin pin) {}

    private Received receive(Upload upload, InputStream content) {
        try {
            Path copy = services.folder().uploadFile();
            try {
                try (OutputStream out = Files.newOutputStream(copy)) {
                    PluginFile.copy(content, out);
                }
                return new Received(PluginFile.inspect(copy, upload.file), sendToHolders(copy));
            } finally {
                Files.deleteIfExists(copy);
            }
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "cannot receive " + upload.file + ": " + e.getMessage() + "; nothing has changed",
                    e);
        }
    }

    private Pin sendToHolders(Path file) throws IOException {
        List<Pin> roots = new ArrayList<>();
        AddTarget unpinned = new AddTarget() {
            @Override
            public void receive(int bytes) {}

            @Override
            public void pin(Pin pin, long bytes) {
                roots.add(pin);
            }
        };
        try (InputStream in = Files.newInputStream(file)) {
            Deque<AddSource.Entry> entries =
                    new ArrayDeque<>(List.of(new AddSource.Entry("", AddSource.Kind.FILE, in, Optional.empty())));
            adder.get().addingTo(unpinned).add(entries::poll, AddParams.DEFAULT, line -> {});
        }
        return roots.get(0);
    }

    PluginRevision rollBack(Caller caller, String name) {
        return exclusively(
                caller,
                name,
                history -> write(
                        caller,
                        name,
                        history.previous()
                                .map(PluginRevision::release)
                                .orElseThrow(() -> new ClusterException(
                                        ErrorCode.NOT_FOUND,
                                        "the plugin " + name
                                                + " has no previous version; \"plugins add\" installs a file"))));
    }

    /** {@code isListed} also finds a plugin that peers still run although a restore has left its records out. */
    PluginRevision remove(Caller caller, String name, BooleanSupplier isListed) {
        return exclusively(caller, name, history -> {
            if (history.current().map(PluginRevision::release).isEmpty() && !isListed.getAsBoolean()) {
                throw new ClusterException(
                        ErrorCode.NOT_FOUND, "there is no plugin " + name + "; \"plugins ls\" lists them");
            }
            return write(caller, name, null);
        });
    }

    private PluginRevision exclusively(Caller caller, String name, Function<PluginHistory, PluginRevision> change) {
        services.participation().authorize(caller);
        if (!busy.compareAndSet(false, true)) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "this peer is receiving another change of a plugin; try again");
        }
        try {
            PluginHistory history = store.history(PluginRevision.checkName(name));
            history.unfinished().ifPresent(running -> {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        running.label()
                                + " is still being rolled out; follow it with \"plugins ls\", and then try again");
            });
            if (history.revisions().isEmpty() && store.names().size() >= PluginStore.MAX_PLUGINS) {
                throw new ClusterException(
                        ErrorCode.TOO_LARGE,
                        "the cluster has used " + PluginStore.MAX_PLUGINS
                                + " names of plugins, which is the limit; give this one the --name of a removed one");
            }
            return change.apply(history);
        } finally {
            busy.set(false);
        }
    }

    private PluginRevision write(Caller caller, String name, @Nullable PluginRelease release) {
        String id = store.history(name).nextId(executors.random().nextInt());
        return services.pins()
                .add(new PluginRevision(
                        name, id, release, services.participation().self().peer(), caller.user(), Rollout.NEW, false));
    }

    /** See {@link org.pinion.spi.access.internal.SealedValues#reseal}. The row of a running rollout belongs to the coordinator, and stays. */
    int reseal() {
        int left = 0;
        // Equal releases stay equal.
        Map<String, String> resealed = new HashMap<>();
        for (PluginRevision one : store.all().toList()) {
            PluginRelease release = one.release();
            if (release != null && !release.settings().isEmpty()) {
                Optional<PluginSettings> settings = PluginSettings.tryOpen(
                                one.name(), release.settings(), services.sealer())
                        .filter(any -> one.isFinished());
                settings.ifPresent(plain -> store.put(one.withSettings(resealed.computeIfAbsent(
                        release.settings(), old -> plain.seal(one.name(), services.sealer())))));
                left += settings.isEmpty() ? 1 : 0;
            }
        }
        return left;
    }
}
