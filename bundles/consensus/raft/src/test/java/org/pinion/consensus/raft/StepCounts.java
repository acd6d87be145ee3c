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
package org.pinion.consensus.raft;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Stream;

/** Counts what one peer's consensus asks of its datastore and its host. */
final class StepCounts {
    private static final byte APPEND = 2;

    final AtomicInteger datastoreWrites = new AtomicInteger();
    final AtomicInteger datastoreFsyncs = new AtomicInteger();
    final AtomicInteger appendRequests = new AtomicInteger();

    void reset() {
        datastoreWrites.set(0);
        datastoreFsyncs.set(0);
        appendRequests.set(0);
    }

    Host counting(Host host) {
        return (Host) Proxy.newProxyInstance(
                Host.class.getClassLoader(), new Class<?>[] {Host.class}, (proxy, method, arguments) -> {
                    Object result = invoke(method, host, arguments);
                    return method.getName().equals("newStream")
                            ? ((CompletionStage<?>) result).thenApply(this::countingStream)
                            : result;
                });
    }

    private Object countingStream(Object stream) {
        return Proxy.newProxyInstance(
                Stream.class.getClassLoader(), new Class<?>[] {Stream.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("write") && arguments[0] instanceof ByteBuffer message) {
                        ByteBuffer frame = message.duplicate();
                        Varint.read(frame);
                        appendRequests.addAndGet(frame.get() == APPEND ? 1 : 0);
                    }
                    return invoke(method, stream, arguments);
                });
    }

    private static Object invoke(Method method, Object target, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
