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
package org.pinion.buckets.api;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.List;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.content.AddedContent;
import org.pinion.spi.content.ContentUpload;
import org.pinion.spi.content.ContentWriter;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.privacy.LocalPrivacy;

/** Stores the content of objects, so that the same bytes have the same CID through every API. Any thread; blocks. */
public final class ObjectBlocks {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private ObjectBlocks() {}

    /** Throws {@code ACCESS_DENIED} in a public cluster, because the users of a bucket expect that nobody else can read it. */
    public static void requirePrivacy(LocalPrivacy peer) {
        if (peer.ofContent().isPublic()) {
            throw new BucketException(
                    BucketException.Reason.ACCESS_DENIED,
                    "this cluster is public, so anybody could fetch the objects from IPFS; make it private,"
                            + " or accept that with \"ipfs-cluster-ctl s3 setup --allow-public\"");
        }
    }

    /**
     * Adds content without a pin, as {@code add --cid-version 1} does, for {@link OpenBucket#put} or {@link OpenBucket#putPart}.
     *
     * @param holders the preferred peers; empty for any
     * @throws IOException if the content's stream has thrown it
     */
    public static AddedContent add(
            ContentWriter writer, Exchange exchange, InputStream content, Bucket bucket, List<PeerId> holders)
            throws IOException {
        ContentUpload upload = ContentUpload.file(content)
                .cidVersion(1)
                .withoutPin()
                .pin(pin ->
                        pin.replication(bucket.minCopies(), bucket.maxCopies()).userAllocations(holders))
                .build();
        return Waits.await(writer.add(exchange, upload), TIMEOUT, "adding the content");
    }
}
