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
package org.pinion.api.common.pins;

import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Caller;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.ReadGuard;

/** Parses and resolves the path arguments of the cluster's commands, with the reference's rules and errors. */
final class CommandPaths {
    private final Part<IpfsSwarm> swarm;
    private final ReadGuard reads;

    CommandPaths(Parts parts) {
        swarm = parts.of(IpfsSwarm.class);
        reads = new ReadGuard(parts);
    }

    /**
     * Parses a path, with or without its {@code /ipfs/}.
     *
     * @throws InvalidPathException with the reason why the text as given is not a path
     */
    static IpfsPath parse(String text) {
        try {
            return IpfsPath.parseNormalized(text);
        } catch (InvalidPathException asGiven) {
            try {
                return IpfsPath.parseNormalized(IpfsPath.Namespace.IPFS.prefix() + text);
            } catch (InvalidPathException withNamespace) {
                throw asGiven;
            }
        }
    }

    /** The CID that a path leads to. Blocks if the IPFS node has to resolve it. */
    Cid resolve(IpfsPath path, Caller caller) {
        return path.bareCid()
                .or(() -> reads.follow(caller, path))
                .orElseGet(() -> KuboReplies.await(swarm.call(node -> node.resolve(path.toString()))));
    }
}
