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
package org.pinion.cluster.health;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.MessageReader;
import org.pinion.libp2p.api.MessageWriter;
import org.pinion.libp2p.api.Stream;

/**
 * Distinguishes the process at the other end of a connection from another process with the same peer id.
 *
 * @param instance the random id that the process returns on {@link #PROTOCOL}; empty if it does not serve that
 * @param addresses the listen addresses that it returns on identify, in their binary form
 * @spec bundles/monitor/pubsubmon/README.md "Process instances"
 */
record ProcessFingerprint(String instance, Set<ByteBuffer> addresses) {
    static final String PROTOCOL = "/pinion/instance/1.0.0";
    static final String IDENTIFY = "/ipfs/id/1.0.0";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final int MAX_MESSAGE_BYTES = 64 * 1024;
    private static final int LISTEN_ADDRESSES = 2;

    ProcessFingerprint {
        addresses = Set.copyOf(addresses);
    }

    /** Whether the two were certainly taken from different processes, provided that they were taken at the same time. */
    boolean differsFrom(ProcessFingerprint other) {
        if (!instance.isEmpty() && !other.instance.isEmpty()) {
            return !instance.equals(other.instance);
        }
        // go-libp2p leaves out the addresses that a connection's other end cannot reach
        return !addresses.containsAll(other.addresses) && !other.addresses.containsAll(addresses);
    }

    /** Requests the fingerprint on this particular connection; fails if identify gets no response on it. */
    static CompletableFuture<ProcessFingerprint> of(Connection connection) {
        CompletableFuture<String> instance = firstMessage(connection, PROTOCOL)
                .handle((message, failure) -> failure == null ? new String(message, StandardCharsets.UTF_8) : "");
        return firstMessage(connection, IDENTIFY)
                .thenCombine(instance, (identify, id) -> new ProcessFingerprint(id, listenAddresses(identify)));
    }

    /** Serves {@link #PROTOCOL}. */
    static void answer(Stream stream, String instance) {
        MessageWriter.write(stream, instance.getBytes(StandardCharsets.UTF_8))
                .whenComplete((written, failure) -> stream.close());
    }

    private static CompletableFuture<byte[]> firstMessage(Connection connection, String protocol) {
        CompletableFuture<Stream> opened =
                connection.newStream(List.of(protocol)).toCompletableFuture();
        return opened.thenCompose(stream -> new MessageReader(stream, MAX_MESSAGE_BYTES).read())
                .thenApply(Optional::orElseThrow)
                .orTimeout(TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .whenComplete((message, failure) -> opened.thenAccept(Stream::close));
    }

    /** Reads the one field that is needed from the protobuf message of identify. */
    private static Set<ByteBuffer> listenAddresses(byte[] identify) {
        try {
            return Set.copyOf(
                    ProtoMessage.bounded(identify, MAX_MESSAGE_BYTES).list(LISTEN_ADDRESSES, ByteBuffer::wrap));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
