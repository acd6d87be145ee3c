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

import java.io.IOException;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.apache.ratis.proto.RaftProtos.AppendEntriesRequestProto;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Stream;

/** Counts what one peer's consensus asks of its datastore and its host. */
final class StepCounts {
    private static final byte APPEND = 2;
    private static final byte SNAPSHOT = 3;
    private static final byte LAST_OF_RATIS = 4;

    final AtomicInteger datastoreWrites = new AtomicInteger();
    final AtomicInteger datastoreFsyncs = new AtomicInteger();
    final AtomicInteger appendRequests = new AtomicInteger();
    final AtomicInteger snapshotRequests = new AtomicInteger();

    /** The requests that are not Raft's own, such as forwarded writes and those of barriers. */
    final AtomicInteger otherRequests = new AtomicInteger();

    /** The requests of this peer are held back until this completes. */
    volatile CompletableFuture<Void> gate = CompletableFuture.completedFuture(null);

    /** The heartbeats that follow an entry on its stream are held back until the stage that was here at that entry completes. */
    volatile CompletableFuture<Void> heartbeatGate = CompletableFuture.completedFuture(null);

    /** The parts of a snapshot are held back until this completes. */
    volatile CompletableFuture<Void> snapshotGate = CompletableFuture.completedFuture(null);

    /** Gets each part of a snapshot and each request with a configuration, and returns whether it is sent. */
    volatile BooleanSupplier membershipStep = () -> true;

    volatile boolean isDeaf;

    /** Lets the next step of a membership change pass, and completes then. No response arrives after it. */
    CompletableFuture<Void> ignoreResponsesAfterStep() {
        CompletableFuture<Void> passed = new CompletableFuture<>();
        membershipStep = () -> {
            isDeaf = true;
            passed.complete(null);
            return true;
        };
        return passed;
    }

    void reset() {
        otherRequests.set(0);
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
        AtomicReference<CompletableFuture<Void>> heartbeats =
                new AtomicReference<>(CompletableFuture.completedFuture(null));
        return Proxy.newProxyInstance(
                Stream.class.getClassLoader(), new Class<?>[] {Stream.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("write") && arguments[0] instanceof ByteBuffer message) {
                        ByteBuffer frame = message.duplicate();
                        Varint.read(frame);
                        byte kind = frame.get();
                        appendRequests.addAndGet(kind == APPEND ? 1 : 0);
                        otherRequests.addAndGet(kind > LAST_OF_RATIS ? 1 : 0);
                        if ((kind == SNAPSHOT || (kind == APPEND && hasConfiguration(frame.duplicate())))
                                && !membershipStep.getAsBoolean()) {
                            return new CompletableFuture<Void>();
                        }
                        CompletableFuture<Void> turn = gate;
                        if (kind == APPEND && hasEntries(frame)) {
                            heartbeats.set(heartbeatGate);
                        } else if (kind == APPEND) {
                            turn = turn.thenCompose(open -> heartbeats.get());
                        } else if (kind == SNAPSHOT) {
                            snapshotRequests.incrementAndGet();
                            turn = turn.thenCompose(open -> snapshotGate);
                        }
                        return turn.thenCompose(open -> ((Stream) stream).write(message));
                    }
                    Object result = invoke(method, stream, arguments);
                    return method.getName().equals("read")
                            ? ((CompletionStage<?>) result)
                                    .thenCompose(read -> isDeaf
                                            ? new CompletableFuture<>()
                                            : CompletableFuture.<Object>completedFuture(read))
                            : result;
                });
    }

    private static boolean hasEntries(ByteBuffer afterKind) throws IOException {
        return AppendEntriesRequestProto.parseFrom(afterKind.position(afterKind.position() + Long.BYTES))
                        .getEntriesCount()
                > 0;
    }

    private static boolean hasConfiguration(ByteBuffer afterKind) throws IOException {
        return AppendEntriesRequestProto.parseFrom(afterKind.position(afterKind.position() + Long.BYTES))
                .getEntriesList()
                .stream()
                .anyMatch(entry -> entry.hasConfigurationEntry());
    }

    private static Object invoke(Method method, Object target, Object[] arguments) throws Throwable {
        try {
            return method.invoke(target, arguments);
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }
}
