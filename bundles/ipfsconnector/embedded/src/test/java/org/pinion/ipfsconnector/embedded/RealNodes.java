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
package org.pinion.ipfsconnector.embedded;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import org.pinion.config.TestSection;
import org.pinion.exec.ExecutorsComponent;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.BlockExchanges;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.DatastoreFactory;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.flow.Cursor;

/** Nodes on real sockets of the loopback device and a real store. */
final class RealNodes implements AutoCloseable {
    private final Path folder;
    final ExecutorsComponent executors = new ExecutorsComponent();
    private final List<Node> nodes = new ArrayList<>();

    RealNodes(Path folder) {
        this.folder = folder;
    }

    /** One node. */
    record Node(EmbeddedIpfs ipfs, OpenDatastore store) {
        Cid add(int seed, int bytes) throws Exception {
            List<Block> blocks = TestNode.file(seed, bytes, ImportOptions.DEFAULT);
            ipfs.putBlocks(Cursor.of(blocks)).join();
            return blocks.get(blocks.size() - 1).cid();
        }
    }

    /** A node with other settings than the usual ones. */
    Node node(String name, Map<String, Object> settings) {
        return node(name, settings, new TestServices());
    }

    Node node(String name, Map<String, Object> settings, TestServices services) {
        OpenDatastore store =
                load(DatastoreFactory.class).open(folder.resolve(name).resolve("data"), Map.of());
        try {
            services.put(Datastore.class, store);
            Map<String, Object> section = new HashMap<>(
                    Map.of("listen.multiaddresses", new String[] {"/ip4/127.0.0.1/tcp/0"}, "pin.timeout", "20s"));
            section.putAll(settings);
            EmbeddedIpfs ipfs = new EmbeddedIpfs(
                    services.context(),
                    TestSection.of("ipfs_connector.embedded", section),
                    load(HostFactory.class),
                    load(BlockExchanges.class),
                    load(Routings.class),
                    TestNode.folder(folder.resolve(name)),
                    executors);
            Node node = new Node(ipfs, store);
            nodes.add(node);
            return node;
        } catch (RuntimeException e) {
            store.close();
            throw e;
        }
    }

    static <T> T load(Class<T> type) {
        return ServiceLoader.load(type).findFirst().orElseThrow();
    }

    /** Ends one node. */
    void close(Node node) {
        nodes.remove(node);
        node.ipfs().close();
        node.store().close();
    }

    @Override
    public void close() {
        List.copyOf(nodes).forEach(this::close);
        executors.close();
    }
}
