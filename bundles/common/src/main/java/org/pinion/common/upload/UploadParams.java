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
package org.pinion.common.upload;

import java.util.List;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.dag.unixfs.Layout;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.adder.AddParams;

/** Interprets {@link AddParams}, so that a client builds the same blocks as a peer. Pure. */
public final class UploadParams {
    /** The format of an add whose files are sequences of {@link UploadRecord}. */
    public static final String INCREMENTAL = "incremental";

    /** Begins the error of an incremental add after which the client sends everything. An error in a stream has no code. */
    public static final String BLOCK_IS_GONE = "the upload refers to a block that no peer delivers";

    private UploadParams() {}

    /** How the files of a published name are stored: with raw leaves, CID version 1 and no pin. */
    public static AddParams ofVersion(PinOptions pin, String format, boolean local) {
        AddParams usual = AddParams.DEFAULT;
        return new AddParams(
                pin,
                format,
                usual.layout(),
                usual.chunker(),
                /* rawLeaves= */ true,
                /* cidVersion= */ 1,
                usual.hash(),
                /* wrap= */ false,
                /* hidden= */ true,
                /* progress= */ false,
                /* shard= */ false,
                local,
                /* noCopy= */ false,
                /* noPin= */ true,
                /* inlineLimitBytes= */ 0);
    }

    /** The options that decide the blocks; throws {@code BAD_REQUEST} if they are invalid. */
    public static ImportOptions importOptions(AddParams params) {
        Layout layout = switch (params.layout()) {
            case "", "balanced" -> Layout.BALANCED;
            case "trickle" -> Layout.TRICKLE;
            default -> throw bad("layout parameter is invalid");
        };
        long hash = Hashes.code(params.hash()).orElseThrow(() -> bad("hash function name not known"));
        if (!Hashes.isAccepted(hash)) {
            throw bad("potentially insecure hash functions not allowed: " + params.hash());
        }
        try {
            return ImportOptions.DEFAULT
                    .withChunker(params.chunker())
                    .withRawLeaves(params.rawLeaves())
                    .withCids(params.cidVersion(), params.hash())
                    .withLayout(layout)
                    .withInlineLimitBytes(params.inlineLimitBytes())
                    .withMaxLinks(params.maxFileLinks())
                    .withHamtThresholdBytes(params.hamtThresholdBytes())
                    .withDirectories(params.directories());
        } catch (IllegalArgumentException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, String.valueOf(e.getMessage()), e);
        }
    }

    private static ClusterException bad(String text) {
        return new ClusterException(ErrorCode.BAD_REQUEST, text);
    }

    /** Whether an add sends the bytes of files, from which the peer builds the DAG, and no blocks with links of their own. */
    public static boolean sendsPlainFiles(AddParams params) {
        return List.of("", "unixfs").contains(params.format());
    }
}
