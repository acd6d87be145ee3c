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
package org.pinion.toolkit.internal;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.datastore.internal.DurableFiles;

/**
 * The file by which {@code init} or an operator allows a peer to found a cluster. Any thread; blocks on the disk.
 *
 * @param folder Pinion's own folder within the peer's
 * @param self the peer
 */
public record FounderFile(Path folder, PeerId self) {
    /** The file is empty or names an identity, so that it does not apply to a former member's that was copied in after {@code init}. */
    public boolean allowsFounding() throws IOException {
        try {
            String named = Files.readString(path()).strip();
            return named.isEmpty() || named.equals(self.toString());
        } catch (NoSuchFileException absent) {
            return false;
        }
    }

    /** Whether an operator has created the file, which is then empty, unlike that of {@code init}. */
    public boolean isFromOperator() {
        File file = path().toFile();
        return file.isFile() && file.length() == 0;
    }

    /** Deletes the file durably. */
    public void delete() throws IOException {
        if (Files.deleteIfExists(path())) {
            DurableFiles.syncParent(path());
        }
    }

    private Path path() {
        return folder.resolve(JoinSettings.FOUNDER_FILE);
    }
}
