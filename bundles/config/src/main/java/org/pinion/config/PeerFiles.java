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
package org.pinion.config;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.pinion.config.check.DatastoreFolderCheck;
import org.pinion.config.check.GoDatastoreCheck;
import org.pinion.config.check.UnauthenticatedListeners;
import org.pinion.config.check.UnsupportedListenAddresses;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.identity.IdentityFile;
import org.pinion.config.init.FirstConsensus;
import org.pinion.config.init.MemberInitializer;
import org.pinion.config.init.PeerInitializer;
import org.pinion.config.listeners.BindCheck;
import org.pinion.config.load.ComponentSelection;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.FeatureSelection;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.view.EffectiveSettings;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.InvitationRedeemer;
import org.pinion.spi.privacy.Privacy;

/** Reads and creates a peer's files for the command-line programs, which run without an OSGi framework. */
public final class PeerFiles implements ConfigFiles {
    /** For {@code ServiceLoader}. */
    public PeerFiles() {}

    @Override
    public InitResult init(Path folder, InitOptions options) throws IOException {
        return new PeerInitializer(folder, options).createAll();
    }

    @Override
    public InitResult init(Path folder, InitOptions options, String invitation, InvitationRedeemer redeemer)
            throws IOException {
        return new MemberInitializer(folder, options).join(invitation, redeemer);
    }

    @Override
    public InitResult initFromSource(Path folder, String url, InitOptions options) throws IOException {
        return new PeerInitializer(folder, options).source(url);
    }

    @Override
    public Reading read(Path folder, Map<String, String> environment, Map<String, String> flags) throws IOException {
        DaemonFlags daemon;
        try {
            daemon = DaemonFlags.of(flags::get);
        } catch (IllegalArgumentException e) {
            return new Reading(
                    List.of(LoadedConfig.text(e)),
                    List.of(),
                    List.of(),
                    Optional.empty(),
                    Map.of(),
                    Set.of(),
                    Privacy.PUBLIC);
        }
        LoadedConfig loaded = flags.containsKey(DaemonFlags.LAUNCHING) && IdentityFile.isPlausible(folder, environment)
                ? LoadedConfig.withoutIdentity(folder, environment, daemon, JarSchemas.of(folder))
                : LoadedConfig.of(folder, environment, daemon);
        if (flags.containsKey(DaemonFlags.LAUNCHING) || flags.containsKey(DaemonFlags.IMPORTING)) {
            loaded = FirstConsensus.adopt(loaded, daemon);
        }
        ComponentSelection selection = ComponentSelection.of(loaded, daemon);
        List<String> notes = new ArrayList<>(loaded.notes());
        loaded.schema().problems().forEach(problem -> notes.add("warning: " + problem));
        IdentityFile identity = loaded.identity();
        if (identity != null && loaded.faults().isEmpty() && IdentityFile.isMissing(loaded.folder())) {
            Path file = loaded.folder().resolve(IdentityFile.FILE);
            PrivateFiles.writeAtomically(file, identity.toFile());
            notes.add("NOTICE: identity information extracted from " + loaded.origin() + " and saved as " + file + ".");
        }
        Optional<Store> store = selection.store();
        if (flags.containsKey(DaemonFlags.DAEMON) && store.isPresent()) {
            DatastoreFolderCheck.check(store.get(), loaded.faults());
            if (loaded.has("consensus.crdt")) {
                GoDatastoreCheck.check(loaded, store.get(), daemon, notes);
            }
        }
        if (loaded.faults().isEmpty() && flags.containsKey(DaemonFlags.DAEMON)) {
            loaded.faults().addAll(UnsupportedListenAddresses.faults(loaded, selection));
            for (String label : new TreeSet<>(selection.needed().keySet())) {
                if (selection.features().lacks(label)) {
                    loaded.faults()
                            .add(loaded.origin() + ": cluster.features leaves out "
                                    + FeatureSelection.featureOf(label).orElseThrow()
                                    + " or a feature that it depends on, but the peer cannot start without " + label
                                    + "; delete that entry");
                }
            }
        }
        boolean isFine = loaded.faults().isEmpty();
        if (isFine && flags.containsKey(DaemonFlags.DAEMON)) {
            UnauthenticatedListeners.of(loaded, selection).forEach(finding -> notes.add("warning: " + finding.line()));
            UnsupportedListenAddresses.warnings(loaded, selection).forEach(line -> notes.add("warning: " + line));
        }
        return new Reading(
                loaded.faults(),
                notes,
                selection.listeners(),
                isFine ? store : Optional.empty(),
                selection.needed(),
                selection.features().installed(),
                loaded.marks().ofContent());
    }

    @Override
    public List<Setting> settings(Path folder, Map<String, String> environment, Map<String, String> flags) {
        DaemonFlags daemon;
        try {
            daemon = DaemonFlags.of(flags::get);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "loading configurations: " + LoadedConfig.text(e), e);
        }
        LoadedConfig loaded = LoadedConfig.of(folder, environment, daemon);
        ComponentSelection selection = ComponentSelection.of(loaded, daemon);
        if (!loaded.faults().isEmpty()) {
            throw new ClusterException(
                    loaded.isSourceUnavailable() ? ErrorCode.UNAVAILABLE : ErrorCode.BAD_REQUEST,
                    "loading configurations: " + String.join("\n", loaded.faults()));
        }
        return EffectiveSettings.of(loaded, selection);
    }

    @Override
    public List<String> obstacles(List<Listener> wanted, List<Listener> own) {
        return BindCheck.findAtStart(wanted, own);
    }

    @Override
    public PeerId identity(Path folder, Map<String, String> environment) throws IOException {
        Path root = folder.toAbsolutePath().normalize();
        try {
            Map<String, ?> service =
                    IdentityFile.isMissing(root) ? ServiceFile.read(root).json() : Map.of();
            return IdentityFile.load(root, environment, service).id();
        } catch (IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "loading configurations: " + LoadedConfig.text(e), e);
        }
    }
}
