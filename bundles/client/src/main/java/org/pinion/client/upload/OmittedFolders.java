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
package org.pinion.client.upload;

import java.io.IOException;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.client.add.LocalFile;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddSource.Kind;

/**
 * The folders that one attempt sends as a single reference. The peer reports each like a file, so this restores the lines of their entries, in the
 * order that a full upload gives. Thread-safe.
 */
final class OmittedFolders {
    private static final int MAX_SENT = 50_000;

    private final Map<String, KnownEntry> omitted = new ConcurrentHashMap<>();

    /** Tells the lines of folders from those of files. It has at least the parents of the omitted folders. */
    private final Set<String> sent = ConcurrentHashMap.newKeySet();

    /** Takes a folder that is inside another. */
    void add(KnownEntry folder) {
        omitted.put(folder.path(), folder);
        sent.add(folder.path().substring(0, folder.path().lastIndexOf('/')));
    }

    /** The root to send in place of an entry and all that is below it; null if it has to be sent. */
    @Nullable
    DagRoot referenceFor(LocalFile file) {
        String path = file.path();
        if (file.kind() != Kind.FOLDER) {
            // A file may have replaced the folder since the check.
            omitted.remove(path);
            return null;
        }
        KnownEntry folder = omitted.get(path);
        if (folder == null && !omitted.isEmpty() && sent.size() < MAX_SENT) {
            sent.add(path);
        }
        return folder == null ? null : folder.root();
    }

    /** The result is for one thread. */
    AddOutput restoringLines(AddOutput output) {
        NavigableMap<String, KnownEntry> waiting = new TreeMap<>(OmittedFolders::compareChildrenFirst);
        return line -> {
            KnownEntry folder = omitted.get(line.name());
            if (folder != null) {
                reportFiles(folder, line, waiting, output);
                return;
            }
            if (sent.contains(line.name())) {
                Map<String, KnownEntry> before = waiting.headMap(line.name());
                for (KnownEntry earlier : before.values()) {
                    output.added(line(earlier, line));
                }
                before.clear();
            }
            output.added(line);
        };
    }

    private static void reportFiles(
            KnownEntry folder, AddOutput.Added reference, Map<String, KnownEntry> waiting, AddOutput output)
            throws IOException {
        waiting.put(folder.path(), folder);
        for (KnownEntry child : folder.children()) {
            if (child.kind() == Kind.FOLDER) {
                reportFiles(child, reference, waiting, output);
            } else {
                output.added(line(child, reference));
            }
        }
    }

    private static AddOutput.Added line(KnownEntry entry, AddOutput.Added ofPeer) {
        return new AddOutput.Added(
                entry.path(), entry.root().cid(), 0, entry.root().cumulativeBytes(), ofPeer.allocations());
    }

    /** The order in which the peer makes folders. */
    private static int compareChildrenFirst(String first, String second) {
        String[] left = first.split("/", -1);
        String[] right = second.split("/", -1);
        int at = Arrays.mismatch(left, right);
        return at < 0 || at == left.length || at == right.length
                ? right.length - left.length
                : Utf8Order.INSTANCE.compare(left[at], right[at]);
    }
}
