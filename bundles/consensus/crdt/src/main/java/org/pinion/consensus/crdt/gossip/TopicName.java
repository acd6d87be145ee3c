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
package org.pinion.consensus.crdt.gossip;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.pinion.common.ByteArrays;
import org.pinion.ipld.multiformats.Multihash;

/** The name of the topic on which a cluster's peers announce heads. */
public final class TopicName {
    private static final byte[] MD5_PREFIX = {(byte) 0xd5, 0x01, 0x10};

    /** The base58 text of every MD5 multihash has this length and this prefix. */
    private static final int CHARS = 26;

    private static final String PREFIX = "fzhn";

    private TopicName() {}

    /** Returns true if a topic has the form that {@link #of} produces. */
    static boolean isOfACluster(String topic) {
        return topic.length() == CHARS && topic.startsWith(PREFIX);
    }

    /** Returns the base58 text of the MD5 multihash of the cluster's name. */
    public static String of(String clusterName) {
        byte[] digest;
        try {
            digest = MessageDigest.getInstance("MD5").digest(clusterName.getBytes(StandardCharsets.UTF_8));
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has MD5", e);
        }
        return Multihash.ofBytes(ByteArrays.concat(MD5_PREFIX, digest)).base58();
    }
}
