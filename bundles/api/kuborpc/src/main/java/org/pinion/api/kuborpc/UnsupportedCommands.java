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
package org.pinion.api.kuborpc;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Commands of Kubo that the embedded node does not have, each with what to use instead. */
final class UnsupportedCommands {
    private static final String MFS =
            "the embedded IPFS node has no mutable file system; use add, or a Kubo node and the"
                    + " ipfshttp connector";
    private static final String NAMES =
            "the embedded IPFS node has name/resolve, publish, inspect, get and put, and key/gen, list, import and rm;"
                    + " to export a key, copy its file from pinion/ipfs/keystore in the peer's folder";
    private static final String FILESTORE =
            "the embedded IPFS node has no filestore; add without nocopy, or use a Kubo node and the ipfshttp"
                    + " connector";
    private static final String ROUTING =
            "ipfs_connector.embedded.routing is none; set it to auto, or tell the node its peers with"
                    + " ipfs_connector.embedded.peering or swarm/connect";
    private static final String DHT = "the embedded IPFS node queries the DHT with routing/findprovs, findpeer and get";
    private static final String ANNOUNCED =
            "the embedded IPFS node announces what it has by itself; see provide/stat and provide/once";
    private static final String PROGRAM =
            "this is a command of the Kubo program; the embedded IPFS node is controlled by"
                    + " ipfs-cluster-service and service.json";

    private static final String PROFILE =
            "an import profile is the key import_profile of api.kuborpc in service.json, or add?profile=…";
    private static final String BLOCKS_ONLY =
            "the embedded IPFS node exchanges blocks and nothing else; use a Kubo node and the ipfshttp connector";

    /** Command names by the message that names their alternative. */
    private static final Map<String, String> NAMES_BY_REASON = Map.of(
            MFS,
            """
                files/chcid files/chmod files/chroot files/cp files/flush files/mkdir files/mv files/rm files/touch
                files/write
                """,
            NAMES,
            """
                dns key/rename key/export key/rotate key/sign key/verify name/pubsub/cancel name/pubsub/state
                name/pubsub/subs
                """,
            FILESTORE,
            """
                filestore/dups filestore/ls filestore/verify urlstore/add
                """,
            DHT,
            """
                dht/query dht/findprovs stats/dht
                """,
            ANNOUNCED,
            """
                provide/clear routing/reprovide bitswap/reprovide stats/reprovide
                """,
            PROGRAM,
            """
                shutdown update repo/migrate config/edit config/replace bootstrap/add bootstrap/rm pin/remote/add
                pin/remote/ls pin/remote/rm log/level log/ls log/tail diag/cmds diag/profile diag/sys mount
                swarm/filters/add swarm/peering/add swarm/peering/rm swarm/peering/ls swarm/filters swarm/filters/rm
                swarm/resources swarm/addrs/autonat bootstrap bootstrap/list bootstrap/rm/all pin/remote/service/add
                pin/remote/service/ls pin/remote/service/rm version/check version/deps
                """,
            BLOCKS_ONLY,
            """
                ping bitswap/ledger p2p/close p2p/forward p2p/listen p2p/ls p2p/stream/close p2p/stream/ls
                pubsub/ls pubsub/peers pubsub/pub pubsub/reset pubsub/sub
                """,
            PROFILE,
            """
                config/profile/apply
                """);

    private UnsupportedCommands() {}

    static List<Command> commands() {
        List<Command> all = new ArrayList<>();
        NAMES_BY_REASON.forEach((instead, names) -> {
            for (String name : names.strip().split("\\s+")) {
                all.add(unsupported(name, instead));
            }
        });
        return all;
    }

    private static Command unsupported(String name, String instead) {
        return Command.of(name, call -> {
            throw notSupported(name, instead);
        });
    }

    static ClusterException notSupported(String what, String instead) {
        return new ClusterException(ErrorCode.NOT_SUPPORTED, what + " is not there: " + instead);
    }

    /** The failure for an option that needs the filestore. */
    static ClusterException filestore(String what) {
        return notSupported(what, FILESTORE);
    }

    /** The failure for a path in the mutable file system. */
    static ClusterException files(String what) {
        return notSupported(what, MFS);
    }

    /** The failure for a lookup while routing is off. */
    static ClusterException routing() {
        return notSupported("content routing", ROUTING);
    }

    /** The failure for a change that is made in service.json instead. */
    static ClusterException program(String what) {
        return notSupported(what, PROGRAM);
    }
}
