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
package org.pinion.config.load;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.config.file.PeerPaths;
import org.pinion.spi.config.internal.ConfigFiles.Store;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;

/**
 * The privacy marks of one configuration. They are read at the start and then handed from each revision to the next, so that deleting their
 * files changes nothing in a running peer.
 *
 * @param configured what the settings ask for without the marks
 */
public record PeerMarks(PrivacyMarks marks, Privacy configured) {
    /** The source of {@code cluster.private} while only a mark makes it true. */
    public static final String SOURCE = "privacy mark";

    /** The folders that have a copy of the marks. */
    public static List<Path> folders(Path peerFolder, Optional<Store> store) {
        return Stream.concat(
                        Stream.of(PeerPaths.own(peerFolder)),
                        store.map(found -> found.folder().resolve(found.factory())).stream())
                .toList();
    }

    /** A file that cannot be read is a fault, because it may say that the content is private. */
    static PrivacyMarks read(List<Path> folders, List<String> faults) {
        PrivacyMarks all = PrivacyMarks.NONE;
        for (Path folder : folders) {
            try {
                all = all.and(PrivacyMarks.read(folder));
            } catch (IOException e) {
                faults.add(folder.resolve(PrivacyMarks.FILE) + " says who may get the content, but cannot be read: "
                        + LoadedConfig.text(e) + "; check its owner and permissions");
            }
        }
        return all;
    }

    /**
     * These marks, and a new one for each configured restriction that has none.
     *
     * @param firstToken the token of a peer's very first marks. All peers of a cluster derive the same, so that a new peer with an old
     *     service.json does not undo the command that has made the cluster public; empty for a random one
     */
    PeerMarks completed(String firstToken) {
        String token = firstToken.isEmpty() || !marks.released().isEmpty()
                ? UUID.randomUUID().toString().replace("-", "")
                : firstToken;
        Set<String> missing = Stream.of(new Privacy(configured.isPrivate(), ""), Privacy.ofSwarm(configured.swarm()))
                .filter(wanted -> !wanted.equals(Privacy.PUBLIC)
                        && marks.live().stream().map(PrivacyMarks::requiredBy).noneMatch(wanted::equals))
                .map(wanted -> PrivacyMarks.mark(wanted, token))
                .collect(Collectors.toSet());
        return new PeerMarks(marks.adopting(missing), configured);
    }

    /** Who may get this peer's content. */
    public Privacy ofContent() {
        return configured.and(marks.required());
    }
}
