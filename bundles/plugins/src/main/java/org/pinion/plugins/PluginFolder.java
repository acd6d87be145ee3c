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
package org.pinion.plugins;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** The folder {@code pinion/plugins}, in which each plugin has a subfolder with its receipt and its files. Methods block; one thread at a time changes it. */
final class PluginFolder {
    static final String NAME = "plugins";
    private static final String RECEIPT = "receipt.json";
    private static final Duration BLOCK_TIMEOUT = Duration.ofSeconds(30);

    private final Path root;
    private final Part<IpfsBlocks> blocks;

    PluginFolder(PeerFolder peer, Parts parts) {
        root = peer.own().resolve(NAME);
        blocks = parts.of(IpfsBlocks.class);
    }

    List<String> names() {
        return entries(root).stream()
                .filter(folder -> Files.exists(folder.resolve(RECEIPT)))
                .map(folder -> String.valueOf(folder.getFileName()))
                .sorted()
                .toList();
    }

    private static List<Path> entries(Path folder) {
        try (Stream<Path> all = Files.list(folder)) {
            return all.toList();
        } catch (NoSuchFileException none) {
            return List.of();
        } catch (IOException e) {
            throw failure("list", folder, e);
        }
    }

    PluginReceipt receipt(String name) {
        Path file = root.resolve(name).resolve(RECEIPT);
        try {
            return Documents.fromJson(Files.readAllBytes(file), PluginReceipt.class);
        } catch (NoSuchFileException none) {
            return PluginReceipt.NONE;
        } catch (IOException e) {
            throw failure("read", file, e);
        } catch (IllegalArgumentException | ClusterException mayQuoteASecret) {
            throw new ClusterException(
                    ErrorCode.STORAGE, file + " is damaged; delete it, and the plugin is installed again");
        }
    }

    /** Changes a receipt durably. Outside an installation, it also deletes the files that are not installed. */
    void update(String name, UnaryOperator<PluginReceipt> change) {
        PluginReceipt receipt = change.apply(receipt(name));
        Path file = root.resolve(name).resolve(RECEIPT);
        PluginReceipt.Installation installed = receipt.installed();
        try {
            DurableFiles.createDirectories(root.resolve(name));
            DurableFiles.replacePrivately(file, out -> out.write(Documents.toJson(receipt)));
            for (Path other : receipt.isDirty() ? List.<Path>of() : entries(root.resolve(name))) {
                if (!other.equals(file) && (installed == null || !other.equals(fileOf(name, installed.release())))) {
                    Files.delete(other);
                }
            }
        } catch (IOException e) {
            throw failure("write", file, e);
        }
    }

    private Path fileOf(String name, PluginRelease release) {
        return root.resolve(name).resolve(release.cid() + "." + release.extension());
    }

    /** The file of a release, which is fetched and verified unless it is here. */
    Path fetch(String name, PluginRelease release) {
        Path file = fileOf(name, release);
        if (!Files.exists(file)) {
            try (InputStream content = new UnixFsReader(this::block).open(release.cid())) {
                DurableFiles.createDirectories(root.resolve(name));
                DurableFiles.replace(file, out -> PluginFile.copy(content, out));
            } catch (IOException e) {
                throw failure("write", file, e);
            }
        }
        return file;
    }

    private byte[] block(Cid cid) {
        byte[] data = Waits.awaitOrCancel(blocks.get().getBlock(cid), BLOCK_TIMEOUT, "fetching block " + cid);
        if (!cid.multihash().matches(data)) {
            throw new ClusterException(
                    ErrorCode.STORAGE, "block " + cid + " does not match its hash; run \"scrub start\"");
        }
        return data;
    }

    /** The one file into which this peer receives an upload. No plugin can have its name. */
    Path uploadFile() throws IOException {
        return Files.createDirectories(root).resolve(".upload");
    }

    private static ClusterException failure(String verb, Path path, IOException cause) {
        return new ClusterException(
                ErrorCode.STORAGE,
                "cannot " + verb + " " + path + ": " + cause.getMessage() + "; check this disk and its free space",
                cause);
    }
}
