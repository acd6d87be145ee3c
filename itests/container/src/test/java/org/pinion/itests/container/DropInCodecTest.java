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
package org.pinion.itests.container;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ComponentBundle;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** The codec of {@code docs/extend/bundles.md}, as a bundle that joins and leaves a running peer. */
@UsesSharedPeers
class DropInCodecTest {
    private static final String COMPONENT = """
            <?xml version="1.0" encoding="UTF-8"?>
            <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="pointer">
              <implementation class="pointer.PointerCodec"/>
              <service><provide interface="org.pinion.ipld.dag.BlockCodec"/></service>
            </scr:component>
            """;

    @TempDir
    Path folder;

    private int rpcPort;
    private final Block leaf = block(Cid.RAW, "leaf".getBytes(StandardCharsets.UTF_8));
    private final Block root = block(0x300001, leaf.cid().bytes());

    private static Block block(long codec, byte[] data) {
        return new Block(Cid.v1(codec, Multihash.sha256(data)), data);
    }

    @Test
    void itsBlocksArePinnedWhileItIsThereAndKeptWhenItIsGone(SharedPeers peers) throws Exception {
        TestPeer peer = peers.bundleHost();
        rpcPort = peer.port("kuborpc");
        Path deploy = Files.createDirectories(peer.folder().resolve("deploy"));
        Path hidden = bundle(deploy.resolve(".pointer.jar"));

        String pin = "/pins/" + root.cid();
        String here = "?replication-min=1&replication-max=1&user-allocations=" + peer.id();
        assertThat(peer.post(pin + here).status()).isEqualTo(200);
        await(peer, () -> peer.get(pin), "unknown codec 0x300001");

        Path dropped = Files.move(hidden, deploy.resolve("pointer.jar"), StandardCopyOption.ATOMIC_MOVE);
        Request encode = () -> rpc("dag/get?output-codec=pointer&arg=" + inlineLink());
        await(peer, encode, "\u0001U");
        peer.ctl("add", "--local", "--format", "car", "--no-pin", car().toString())
                .expectSuccess();
        assertThat(peer.post(pin + "/recover").status()).isEqualTo(200);
        await(peer, () -> peer.get(pin), "\"pinned\"");
        assertThat(rpc("refs?arg=" + root.cid()).body()).contains(leaf.cid().toString());
        assertThat(rpc("dag/get?arg=" + root.cid()).body()).isEqualTo("{\"/\":\"" + leaf.cid() + "\"}");

        Files.delete(dropped);
        await(peer, encode, "unknown multicodec");
        assertThat(rpc("repo/gc").body()).contains("unknown codec 0x300001");
        assertThat(rpc("block/get?offline=true&arg=" + leaf.cid()).body()).isEqualTo("leaf");

        // The pin would stop every later garbage collection of the shared peer.
        assertThat(peer.delete(pin).status()).isEqualTo(200);
    }

    /** A dag-json block inside its CID, whose value is a link to the leaf. */
    private Cid inlineLink() {
        byte[] json = ("{\"/\":\"" + leaf.cid() + "\"}").getBytes(StandardCharsets.UTF_8);
        return Cid.v1(CodecRegistry.DAG_JSON, Multihash.identity(json));
    }

    private Path car() throws IOException {
        Path file = folder.resolve("pointer.car");
        try (CarWriter car = new CarWriter(Files.newOutputStream(file), List.of(root.cid()))) {
            car.write(root);
            car.write(leaf);
        }
        return file;
    }

    /** The class of the manual, with the component's description in place of its annotation. */
    private Path bundle(Path jar) throws IOException {
        String page = Files.readString(Path.of("../../docs/extend/bundles.md"));
        int begin = page.indexOf("public final class PointerCodec");
        String source = "package pointer; import org.pinion.ipld.dag.*; import org.pinion.ipld.multiformats.*;\n"
                + page.substring(begin, page.indexOf("```", begin));
        String imports = "org.pinion.ipld.dag;version=\"[1,2)\",org.pinion.ipld.multiformats;version=\"[1,2)\"";
        new ComponentBundle("pointer", "PointerCodec", source, imports, COMPONENT)
                .write(folder.resolve("pointer"), jar);
        return jar;
    }

    private Rest.Answer rpc(String command) throws IOException, InterruptedException {
        return Rest.send("POST", rpcPort, "/api/v0/" + command);
    }

    private interface Request {
        Rest.Answer send() throws IOException, InterruptedException;
    }

    private static void await(TestPeer peer, Request request, String expected) {
        Await.until(
                "the response contains " + expected,
                Duration.ofSeconds(40),
                () -> {
                    String body = request.send().body();
                    return body.contains(expected) ? "" : "it is: " + body;
                },
                peer::log);
    }
}
