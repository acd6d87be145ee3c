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
package org.pinion.config.init;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PendingJoin;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.load.ComponentSelection;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SectionNames;
import org.pinion.config.schema.SettingValues;
import org.pinion.spi.config.internal.ConfigFiles;

/**
 * Lets {@code --consensus} choose the consensus of a peer that has no state yet, as in IPFS Cluster 0.11. The choice is saved in
 * service.json, because a later command without the flag would otherwise open the state with the other consensus.
 */
public final class FirstConsensus {
    private static final String CRDT = "consensus.crdt";
    private static final String RAFT = "consensus.raft";

    private FirstConsensus() {}

    /**
     * Replaces the consensus section if the flag names the other one and that is safe. The caller holds the lock of the folder.
     *
     * @return the configuration to go on with; the file is unchanged if that has faults
     */
    public static LoadedConfig adopt(LoadedConfig loaded, DaemonFlags flags) throws IOException {
        String wanted = "consensus." + flags.consensus();
        String previous = wanted.equals(RAFT) ? CRDT : RAFT;
        ServiceFile.Raw raw = new ServiceFile.Raw(loaded.json(), loaded.origin());
        if (!List.of(CRDT, RAFT).contains(wanted)
                || loaded.has(wanted)
                || !loaded.has(previous)
                || !loaded.faults().isEmpty()
                || raw.isFetched(loaded.folder())
                || mayHaveState(loaded.with(raw))) {
            return loaded;
        }
        ServiceFile.Raw changed =
                new ServiceFile.Raw(replaceSection(loaded, flags.consensus()).json(), loaded.origin());
        LoadedConfig trial = loaded.with(changed);
        ComponentSelection.of(trial, flags);
        LoadedConfig adopted = loaded.with(changed);
        if (trial.faults().isEmpty()) {
            Path file = loaded.folder().resolve(ServiceFile.FILE).toRealPath();
            try {
                Path copy = PrivateFiles.backUp(file);
                PrivateFiles.writeAtomically(file, JsonTree.pretty(changed.json(), 2));
                adopted.notes()
                        .add("NOTICE: " + wanted + " replaces " + previous + " in " + file
                                + ", because this peer has no state yet. The previous file is " + copy + ".");
            } catch (IOException e) {
                adopted.faults()
                        .add("--consensus " + flags.consensus() + ": cannot save the choice in " + file + ": " + e
                                + "; replace the section " + previous + " by " + wanted + " yourself");
            }
        }
        return adopted;
    }

    /** The peers of {@code init --peers} go where {@code init} would have put them for the other consensus, and restricted trust stays so. */
    private static ConfigDocument replaceSection(LoadedConfig loaded, String name) {
        Section section = loaded.schema().get("consensus." + name);
        boolean raft = section.label().equals(RAFT);
        List<String> peers = raft
                ? loaded.values(CRDT).texts("trusted_peers")
                : loaded.values(RAFT).texts("init_peerset");
        SettingValues values = section.defaults();
        if (!peers.isEmpty() && !peers.contains(SettingValues.ANY_PEER)) {
            values.set(raft ? "init_peerset" : "trusted_peers", peers);
        }
        SettingValues previous = loaded.values(raft ? CRDT : RAFT);
        List<String> listed = previous.texts("trusted_peers");
        if (!listed.contains(SettingValues.ANY_PEER)) {
            values.set(
                    "trusted_peers",
                    Stream.concat(listed.stream(), peers.stream()).distinct().toList());
            values.set("admit_by_secret", previous.bool("admit_by_secret"));
        }
        ConfigDocument document = ConfigDocument.copyOf(loaded.json());
        document.only("consensus", name, section.toJson(values, false));
        Map<?, ?> datastores = document.section("datastore");
        if (!raft && (datastores == null || datastores.isEmpty())) {
            document.only("datastore", SectionNames.DEFAULT_ENGINE, Map.of());
        }
        return document;
    }

    /** A datastore on an unmounted disk, that of a Go peer, a third party's and an invitation into a Raft cluster all count. */
    private static boolean mayHaveState(LoadedConfig loaded) throws IOException {
        ConfigFiles.Store store =
                ComponentSelection.of(loaded, DaemonFlags.NONE).store().orElse(null);
        if (store == null || !PendingJoin.read(loaded.folder()).isEmpty()) {
            return true;
        }
        return Stream.of(
                        "datastore-location",
                        store.folder().resolve(store.factory()).toString(),
                        store.section(),
                        loaded.values("datastore." + store.section()).text("folder"),
                        "raft",
                        loaded.values(RAFT).text("data_folder"))
                .anyMatch(place ->
                        !place.isEmpty() && !Files.notExists(loaded.folder().resolve(place)));
    }
}
