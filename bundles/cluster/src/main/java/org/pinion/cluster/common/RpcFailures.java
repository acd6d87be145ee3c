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
package org.pinion.cluster.common;

import org.pinion.spi.ClusterException;
import org.pinion.spi.rpc.RpcException;

/** Classifies failed calls to other peers. */
public final class RpcFailures {
    private RpcFailures() {}

    /** Whether a call failed because the other peer does not trust this one. */
    public static boolean isUnauthorized(Throwable failure) {
        return is(failure, RpcException.Kind.AUTHORIZATION);
    }

    /** Whether a call failed because the other peer runs IPFS Cluster, which lacks the method. */
    public static boolean isUnknownMethod(Throwable failure) {
        return is(failure, RpcException.Kind.SERVER);
    }

    /** Why a call failed, for a row that names the peer already. */
    public static String reason(Throwable failure) {
        ClusterException cause = ClusterException.of(failure);
        return cause instanceof RpcException rpc ? rpc.reason() : cause.getMessage();
    }

    private static boolean is(Throwable failure, RpcException.Kind kind) {
        return ClusterException.of(failure) instanceof RpcException rpc && rpc.kind() == kind;
    }
}
