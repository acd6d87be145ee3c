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
package org.pinion.common;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * The token with which programs on a peer's machine administer that peer, and the file that tells them where the peer listens. Any
 * thread; blocks on the disk.
 *
 * @param folder the peer's folder
 */
public record OperatorToken(Path folder) {
    /** The name of the token's file in the peer's folder. */
    public static final String FILE = "operator.token";

    private static final String PREFIX = "operator_";
    private static final int SECRET_BYTES = 32;

    /** Returns the peer's token, and writes a new one if the file is missing or holds none. */
    public String readOrCreate() throws IOException {
        Optional<String> existing = Files.notExists(folder.resolve(FILE)) ? Optional.empty() : read();
        if (existing.isPresent()) {
            return existing.get();
        }
        String token = PREFIX + RandomBytes.hex(SECRET_BYTES);
        DurableFiles.createDirectories(folder);
        DurableFiles.replacePrivately(folder.resolve(FILE), out -> out.write((token + "\n").getBytes(UTF_8)));
        return token;
    }

    private Optional<String> read() throws IOException {
        String text = new String(Files.readAllBytes(folder.resolve(FILE)), UTF_8).strip();
        return text.startsWith(PREFIX) && text.length() == PREFIX.length() + 2 * SECRET_BYTES
                ? Optional.of(text)
                : Optional.empty();
    }

    /** Records where this process serves the REST API; no address deletes the record. */
    public void announce(List<Multiaddr> addresses) throws IOException {
        if (addresses.isEmpty()) {
            Files.deleteIfExists(listeners());
            return;
        }
        StringBuilder text = new StringBuilder().append(ProcessHandle.current().pid());
        addresses.forEach(address -> text.append('\n').append(address));
        DurableFiles.createDirectories(folder.resolve("pinion"));
        DurableFiles.replace(listeners(), out -> out.write((text + "\n").getBytes(UTF_8)));
    }

    /**
     * Returns the token if the folder's peer runs and listens at an address. While the peer is down, the port may belong to another
     * account or lead to another cluster. Empty, too, if the caller cannot read the folder.
     */
    public Optional<String> forAddress(Multiaddr address) {
        try {
            if (!Files.isReadable(listeners())) {
                return Optional.empty();
            }
            List<String> lines = Files.readAllLines(listeners());
            for (int i = 1; i < lines.size(); i++) {
                if (reaches(address, Multiaddr.parse(lines.get(i)))) {
                    return ProcessHandle.of(Long.parseLong(lines.get(0))).isPresent() ? read() : Optional.empty();
                }
            }
            return Optional.empty();
        } catch (IOException | IllegalArgumentException unusable) {
            return Optional.empty();
        }
    }

    private Path listeners() {
        return folder.resolve("pinion").resolve("api-addresses");
    }

    /** Whether a connection is sure to end at the listener. Any name but localhost could lead to another machine. */
    private static boolean reaches(Multiaddr address, Multiaddr listener) {
        if (!listener.has("tcp")) {
            return address.equals(listener);
        }
        if (address.has("p2p")
                || address.has("http-path")
                || !address.value("tcp").equals(listener.value("tcp"))) {
            return false;
        }
        String host = host(address);
        String ip = host.equals("localhost") && !address.has("dns6") ? "127.0.0.1" : host;
        return ip.equals(host(listener))
                || (ip.equals("127.0.0.1") && host(listener).equals("0.0.0.0"))
                || ((ip.equals("127.0.0.1") || ip.equals("::1"))
                        && host(listener).equals("::"));
    }

    private static String host(Multiaddr address) {
        return String.valueOf(address.components().get(0).value());
    }
}
