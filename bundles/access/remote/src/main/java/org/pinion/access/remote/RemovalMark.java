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
package org.pinion.access.remote;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.RemovalListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Remembers that this peer was removed, because under CRDT its records stay as they were and the members' notices end. The mark holds
 * until another opening arrives, which only a member receives. Notices come on any thread; the rest is for the job.
 */
final class RemovalMark implements RemovalListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.remote");

    private final Part<PeerFolder> folder;
    private final Runnable changed;
    private final AtomicBoolean notified = new AtomicBoolean();

    /** The ID of the opening that this peer had at its removal; null until the file has been read. */
    private @Nullable String removedIn;

    RemovalMark(Parts parts, Runnable changed) {
        this.folder = parts.of(PeerFolder.class);
        this.changed = changed;
    }

    @Override
    public void thisPeerWasRemoved() {
        notified.set(true);
        changed.run();
    }

    /** Whether this peer was removed while an opening was the latest. It has to be asked in every step. */
    boolean holdsFor(String opening) throws IOException {
        Path file = folder.get().own().resolve("remote-access.removed");
        if (removedIn == null) {
            removedIn = Files.notExists(file) ? "" : Files.readString(file);
        }
        if (notified.getAndSet(false) && !opening.equals(removedIn)) {
            removedIn = opening;
            try {
                DurableFiles.replace(file, out -> out.write(opening.getBytes(StandardCharsets.UTF_8)));
            } catch (IOException e) {
                LOG.warn("this peer was removed, but could open remote access again after a restart: {}", e.toString());
            }
        }
        return opening.equals(removedIn);
    }
}
