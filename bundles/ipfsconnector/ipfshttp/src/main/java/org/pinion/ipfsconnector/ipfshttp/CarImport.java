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
package org.pinion.ipfsconnector.ipfshttp;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Blocks as one CAR file for {@code dag/import}. For large blocks this costs Kubo about half the CPU time of {@code block/put},
 * which must search each part for its end and grows a buffer while it does. Kubo verifies every block against its CID.
 *
 * @spec https://ipld.io/specs/transport/car/carv1/
 */
final class CarImport {
    static final String COMMAND =
            KuboRpc.command("dag/import", "allow-big-block", "true", "pin-roots", "false", "stats", "true");

    private CarImport() {}

    /** A multipart body that refers to the blocks' bytes without copying them. It names no root, as Kubo would announce that. */
    static MultipartBody body(List<Block> blocks) {
        List<byte[]> body = new ArrayList<>();
        ByteArrayOutputStream between = new ByteArrayOutputStream();
        try {
            new CarWriter(between, List.of()).close();
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
        for (Block block : blocks) {
            byte[] cid = block.cid().bytes();
            between.writeBytes(Varint.encode((long) cid.length + block.data().length));
            between.writeBytes(cid);
            body.add(between.toByteArray());
            body.add(block.data());
            between.reset();
        }
        return new MultipartBody().add("blocks", body);
    }

    /** Reads the response, and fails unless the node says that it has stored {@code count} blocks. */
    static void confirm(KuboRpc.Call call, int count) {
        long stored =
                call.only().get("Stats") instanceof Map<?, ?> stats && stats.get("BlockCount") instanceof Number number
                        ? number.longValue()
                        : 0;
        if (stored != count) {
            throw new ClusterException(
                    ErrorCode.INTERNAL, "the IPFS node imported " + stored + " of " + count + " blocks");
        }
    }
}
