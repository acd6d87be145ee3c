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
package org.pinion.cli.follow;

import java.io.IOException;
import java.util.concurrent.Callable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.cli.launcher.FolderLock;
import org.pinion.cli.launcher.Folders;
import org.pinion.cli.launcher.Providers;
import org.pinion.cli.launcher.StoppedPeer;
import org.pinion.client.ExternalApi;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import picocli.CommandLine.Command;
import picocli.CommandLine.ParentCommand;

/** Ends following: the IPFS node lets go of the cluster's pins, and the peer's folder goes. */
@Command(
        name = "leave",
        header = "Stops following the cluster: unpins its content and removes the peer's folder",
        description = "Stop the peer first. The content stays in the IPFS node until its next garbage collection.")
final class LeaveCommand implements Callable<Integer> {
    private static final int TOLD_EVERY = 10_000;

    @ParentCommand
    @SuppressWarnings("NullAway.Init")
    private ClusterCommand parent;

    @Override
    public Integer call() throws IOException {
        if (parent.isMissing()) {
            return 1;
        }
        FollowedCluster cluster = parent.cluster;
        String unpinned = cluster.wasUsed() ? takeFromNode(cluster) : "";
        try (FolderLock lock = FolderLock.take(cluster.folder(), FollowCommand.NAME)) {
            lock.writePid(); // nobody begins to follow while it goes
            Folders.delete(cluster.folder());
        }
        parent.surroundings
                .out()
                .println("Cluster \"" + cluster.name() + "\" is not followed any more"
                        + (unpinned.isEmpty() ? "." : "; " + unpinned));
        return 0;
    }

    /** Unpins in a node outside the peer, and tells how many; a node inside goes with the folder. */
    private String takeFromNode(FollowedCluster cluster) throws IOException {
        IpfsNode node = IpfsNode.of(Providers.configFiles()
                .settings(cluster.folder(), parent.surroundings.environment(), FollowedCluster.STORED));
        if (node.isEmbedded()) {
            return "";
        }
        String doing = "leaving " + cluster.name();
        if (!node.isOnline()) {
            throw new CommandFailed(doing + ": no IPFS node answers at " + node.address()
                    + ": start it, so that it lets go of the cluster's pins");
        }
        StringBuilder result = new StringBuilder();
        StoppedPeer.open(
                parent.surroundings,
                FollowCommand.NAME,
                cluster.folder(),
                FollowedCluster.STORED,
                doing,
                (files, store) -> result.append(unpin(node, new TrackedPins(store))));
        return result.toString();
    }

    private String unpin(IpfsNode node, TrackedPins pins) throws IOException {
        long unpinned = 0;
        try (Cursor<Cid> made = pins.made();
                ExternalApi client = node.client()) {
            for (Cid cid = made.next(); cid != null; cid = made.next()) {
                if (node.unpin(client, cid.toString()) && ++unpinned % TOLD_EVERY == 0) {
                    parent.surroundings.out().println(unpinned + " unpinned...");
                    parent.surroundings.out().flush();
                }
            }
        }
        long kept = pins.countEarlier();
        return unpinned + " pins were taken from the IPFS node."
                + (kept == 0 ? "" : " Kept " + kept + " that the node had pinned before.");
    }
}
