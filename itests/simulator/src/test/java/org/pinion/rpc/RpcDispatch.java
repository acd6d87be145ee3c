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
package org.pinion.rpc;

import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.rpc.RpcMethod;

/** The real methods and query encoding of the RPC server, for a simulated network. Its calls block. */
public final class RpcDispatch {
    private final ServerMethods methods;

    public RpcDispatch(Parts parts) {
        methods = new ServerMethods(parts);
    }

    @SuppressWarnings("unchecked")
    public <A, R> CompletionStage<R> call(RpcMethod<A, R> method, A argument) {
        return ((ServerMethods.Unary<A, R>) methods.unary(Frames.ServiceId.of(method)))
                .body()
                .apply(argument);
    }

    @SuppressWarnings("unchecked")
    public <A, R> Cursor<R> stream(PeerId caller, RpcMethod<A, R> method, Cursor<A> arguments) {
        return ((ServerMethods.Streaming<A, R>) methods.streaming(Frames.ServiceId.of(method)))
                .body()
                .apply(caller, arguments);
    }

    public static Cursor<Map<String, Object>> query(
            List<QueryHandler> handlers, PeerId caller, String name, Map<String, ?> request) {
        return new QueryResponse(handlers, caller, QueryResponse.request(name, request)).map(QueryResponse::document);
    }
}
