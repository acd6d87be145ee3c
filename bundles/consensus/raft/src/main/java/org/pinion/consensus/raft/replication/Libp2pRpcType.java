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
package org.pinion.consensus.raft.replication;

import java.util.Objects;
import org.apache.ratis.conf.Parameters;
import org.apache.ratis.rpc.RpcFactory;
import org.apache.ratis.rpc.RpcType;

/** Makes Ratis communicate over the cluster host. Ratis instantiates it by class name, so its constructor is public. */
public final class Libp2pRpcType implements RpcType {
    /** The name of the Ratis parameter that holds the {@link Libp2pRaftRpc}. */
    public static final String RPC = "pinion.rpc";

    /** For Ratis. */
    public Libp2pRpcType() {}

    @Override
    public String name() {
        return Libp2pRpcType.class.getName();
    }

    @Override
    public RpcFactory newFactory(Parameters parameters) {
        return Objects.requireNonNull(parameters.get(RPC, Libp2pRaftRpc.class), RPC);
    }
}
