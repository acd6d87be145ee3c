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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.client.ExternalApi;

class IpfsNodeTest {
    @TempDir
    Path folder;

    /** Answers one call with a text and gives back what was asked; an empty text is no answer at all. */
    private CompletableFuture<String> serve(Path socket, String answer) throws IOException {
        ServerSocketChannel server = ServerSocketChannel.open(StandardProtocolFamily.UNIX);
        server.bind(UnixDomainSocketAddress.of(socket));
        return CompletableFuture.supplyAsync(() -> {
            try (server;
                    SocketChannel call = server.accept()) {
                ByteBuffer in = ByteBuffer.allocate(4096);
                while (!text(in).contains("\r\n\r\n")) {
                    call.read(in);
                }
                if (answer.isEmpty()) {
                    call.read(ByteBuffer.allocate(1)); // until the caller has enough of it
                } else {
                    call.write(ByteBuffer.wrap(answer.getBytes(StandardCharsets.UTF_8)));
                }
                return text(in);
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        });
    }

    private static boolean unpin(Path socket, Duration timeout) throws IOException {
        IpfsNode node = new IpfsNode("/unix" + socket);
        try (ExternalApi client = node.client(timeout)) {
            return node.unpin(client, "bafy");
        }
    }

    private static String text(ByteBuffer in) {
        return new String(in.array(), 0, in.position(), StandardCharsets.UTF_8);
    }

    private static String http(int status, String body) {
        return "HTTP/1.0 " + status + " X\r\nContent-Type: application/json\r\n\r\n" + body;
    }

    @Test
    void aNodeAtASocketLetsGoOfAPin() throws IOException {
        Path socket = folder.resolve("ipfs");
        CompletableFuture<String> asked = serve(socket, http(200, "{\"Pins\":[\"bafy\"]}"));
        assertThat(unpin(socket, Duration.ofMinutes(1))).isTrue();
        assertThat(asked.join()).startsWith("POST /api/v0/pin/rm?arg=bafy HTTP/1.1\r\n");
    }

    @Test
    void whatItHasNotPinnedIsNoFailureAndAllElseIs() throws IOException {
        Path one = folder.resolve("one");
        var unused = serve(one, http(500, "{\"Message\":\"not pinned or pinned indirectly\"}"));
        assertThat(unpin(one, Duration.ofMinutes(1))).isFalse();
        Path two = folder.resolve("two");
        unused = serve(two, http(403, "no"));
        assertThatThrownBy(() -> unpin(two, Duration.ofMinutes(1)))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContaining("answered 403 no");
        Path three = folder.resolve("three");
        unused = serve(three, "220 mail\r\n\r\n");
        assertThatThrownBy(() -> unpin(three, Duration.ofMinutes(1))).hasMessageContaining("does not speak HTTP");
    }

    @Test
    void nobodyWaitsForEver() throws IOException {
        Path socket = folder.resolve("silent");
        var unused = serve(socket, "");
        assertThatThrownBy(() -> unpin(socket, Duration.ofMillis(50)))
                .hasMessageContaining("did not answer")
                .hasCauseInstanceOf(SocketTimeoutException.class);
    }
}
