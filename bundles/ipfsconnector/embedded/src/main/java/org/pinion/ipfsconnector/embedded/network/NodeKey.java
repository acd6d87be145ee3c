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
package org.pinion.ipfsconnector.embedded.network;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.internal.DurableFiles;

/** The node's identity key, generated once and stored in a file that only its owner can read. */
final class NodeKey {
    private NodeKey() {}

    /**
     * Reads the key, or generates it if the file does not exist.
     *
     * @throws ClusterException {@code STORAGE} if the file cannot be read, written or parsed
     */
    static PrivateKey at(Path file) {
        try {
            if (Files.exists(file)) {
                return PrivateKey.unmarshal(Files.readAllBytes(file));
            }
            PrivateKey key = PrivateKey.generate(KeyType.ED25519);
            DurableFiles.createDirectories(
                    file.toAbsolutePath().resolveSibling(".").normalize());
            DurableFiles.replacePrivately(file, out -> out.write(key.marshal()));
            return key;
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.STORAGE, "cannot keep the IPFS node's key in " + file + ": " + e, e);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "the IPFS node's key in " + file + " is damaged (" + e.getMessage()
                            + "); remove the file to get a new identity",
                    e);
        }
    }
}
