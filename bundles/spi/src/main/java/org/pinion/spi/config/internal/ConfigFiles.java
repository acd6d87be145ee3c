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
package org.pinion.spi.config.internal;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.privacy.Privacy;

/** The peer's files without a running peer; found by {@code ServiceLoader}. */
public interface ConfigFiles {
    /**
     * Makes service.json, identity.json and peerstore.
     *
     * @throws org.pinion.spi.ClusterException if they exist and {@code force} is not set, or a value is wrong
     */
    InitResult init(Path folder, InitOptions options) throws IOException;

    /**
     * Checks the folder and the options, redeems the invitation, and writes the files of the invited peer. After a failure there is no new
     * service.json. A new identity.json stays only if the invitation may be bound to it.
     *
     * @param options as for {@link #init(Path, InitOptions)}; the cluster decides the consensus, the secret and the peers, and also
     *     the IPFS node if {@code ipfs} is empty
     * @throws org.pinion.spi.ClusterException if the folder is in use, an option is wrong, or the invitation fails
     */
    InitResult init(Path folder, InitOptions options, String invitation, InvitationRedeemer redeemer)
            throws IOException;

    /**
     * Makes a service.json that only names where the configuration is fetched from, and an identity.json.
     *
     * @param url web address of a service.json
     */
    InitResult initFromSource(Path folder, String url, InitOptions options) throws IOException;

    /**
     * Reads the files with the daemon's flags on top.
     *
     * @param environment the process environment, for {@code CLUSTER_*}
     * @param flags the daemon's flags as framework properties, for example {@code pinion.consensus} to {@code crdt};
     *     {@code pinion.daemon} is there when a peer is about to start, which refuses more than the other commands;
     *     with {@code pinion.launching}, the last check of the private key may be left to the starting peer
     */
    Reading read(Path folder, Map<String, String> environment, Map<String, String> flags) throws IOException;

    /**
     * Every value that counts for a peer that is started with these files, and where it comes from.
     *
     * @param environment the process environment, for {@code CLUSTER_*}
     * @param flags as for {@link #read}
     * @throws org.pinion.spi.ClusterException if there are faults; the message has all of them. {@code UNAVAILABLE} if
     *     nothing was heard from the address that the configuration comes from
     */
    List<Setting> settings(Path folder, Map<String, String> environment, Map<String, String> flags);

    /**
     * Tells what keeps a peer from listening: other programs, other sections, the machine.
     *
     * @param wanted the listeners of a {@link Reading}
     * @param own where the peer of these files listens already, if it runs
     * @return one line for each address that cannot be opened now, with the reason; empty = fine
     */
    List<String> obstacles(List<Listener> wanted, List<Listener> own);

    /** The peer's id from identity.json. */
    PeerId identity(Path folder, Map<String, String> environment) throws IOException;

    /**
     * How to make the files.
     *
     * @param consensus {@code crdt} or {@code raft}
     * @param datastore the reference's name of the datastore, for example {@code pebble}
     * @param ipfs {@code kubo} or {@code embedded}
     * @param secret 64 hex digits; empty = make one
     * @param randomPorts whether listeners get free ports
     * @param peers what goes to the peerstore and to the initial peer set
     * @param force overwrite what exists, after keeping a copy
     * @param environment the process environment, for {@code CLUSTER_*}
     */
    record InitOptions(
            String consensus,
            String datastore,
            String ipfs,
            String secret,
            boolean randomPorts,
            List<Multiaddr> peers,
            boolean force,
            Map<String, String> environment) {
        /** Copies the collections. */
        public InitOptions {
            peers = List.copyOf(peers);
            environment = Map.copyOf(environment);
        }
    }

    /**
     * What the files say.
     *
     * @param faults every fault, one line each; empty = fine
     * @param notes what is accepted but has no effect, one line each, for example unknown keys; for a daemon also
     *     what is accepted but unsafe, in lines that begin with {@code warning:}
     * @param listeners where a daemon would listen, without sections that have faults
     * @param store the datastore of a crdt peer; empty when there is none or there are faults
     * @param components PIDs of the components without which a peer does not start, by the names of their sections
     * @param features the Karaf features that the peer runs
     * @param privacy who may get the peer's content, by its settings and its privacy marks
     */
    record Reading(
            List<String> faults,
            List<String> notes,
            List<Listener> listeners,
            Optional<Store> store,
            Map<String, String> components,
            Set<String> features,
            Privacy privacy) {
        /** Copies the collections. */
        public Reading {
            faults = List.copyOf(faults);
            notes = List.copyOf(notes);
            listeners = List.copyOf(listeners);
            components = Map.copyOf(components);
            features = Set.copyOf(features);
        }
    }

    /**
     * One value.
     *
     * @param key section and key, for example {@code api.restapi.idle_timeout}
     * @param value as it stands in JSON; {@code ***} for secrets
     * @param from {@code default}, the name of an environment variable, or the file or address that says so
     */
    record Setting(String key, String value, String from) {}

    /**
     * An address to listen on.
     *
     * @param section the section that wants it, for example {@code api.restapi}
     * @param address TCP or unix
     */
    record Listener(String section, Multiaddr address) {}

    /**
     * A datastore section.
     *
     * @param section its name in service.json, for example {@code pebble}
     * @param factory name of the {@code DatastoreFactory} that opens it, for example {@code rocksdb}
     * @param folder where the factory makes its own folder
     * @param settings the section's keys as component properties
     */
    record Store(String section, String factory, Path folder, Map<String, Object> settings) {
        /** Copies the settings. */
        public Store {
            settings = Map.copyOf(settings);
        }
    }

    /**
     * What was made.
     *
     * @param peer the peer's id
     * @param lines what to tell the user, in order
     */
    record InitResult(PeerId peer, List<String> lines) {
        /** Copies the lines. */
        public InitResult {
            lines = List.copyOf(lines);
        }
    }
}
