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
package org.pinion.ipld.dag.tar;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.walk.VisitedCids;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * Gives the entries of one archive their paths. A directory entry may be named {@code a/b} or {@code ../b}, as in Kubo, as
 * long as extracting the archive writes nothing outside its root. For one thread.
 */
final class TarPaths {
    /** Linux opens no longer path. It also bounds the check for links, whose work grows with the square of the length. */
    private static final int MAX_PATH_CHARS = 4096;

    private final String root;
    private final VisitedCids links = new VisitedCids();

    TarPaths(String root) {
        this.root = root;
    }

    /** Refuses a name for the first entry that would be extracted outside the target directory. */
    static void checkRoot(String name, Cid cid) throws UnsafeEntryException {
        if (hasParentSegment(name) || name.indexOf(0) >= 0) {
            throw new UnsafeEntryException("the entry \"" + name
                    + "\" leads outside the root, which a tar archive must not" + " do; get it by its CID, " + cid);
        }
    }

    /** Windows takes a backslash for a separator. */
    private static boolean hasParentSegment(String path) {
        return List.of(path.split("[/\\\\]", -1)).contains("..");
    }

    /** Records that a path is a symbolic link, through which later entries could leave the root. */
    void addLink(String path) {
        links.add(key(path));
    }

    /** Not a raw CID, because a full {@link VisitedCids} forgets those instead of failing. */
    private static Cid key(String path) {
        return Cid.v0(Multihash.sha256(path.getBytes(StandardCharsets.UTF_8)));
    }

    /** The path of an entry of a directory. */
    String resolve(String directory, String name) throws UnsafeEntryException {
        String path = IpfsPath.normalize(directory + "/" + name + "/.").substring(1);
        if (!path.startsWith(root + "/") || hasParentSegment(path) || name.indexOf(0) >= 0) {
            throw unsafe(directory, name, "leads outside the root");
        }
        if (path.length() > MAX_PATH_CHARS) {
            throw unsafe(directory, name, "has a path of over " + MAX_PATH_CHARS + " characters");
        }
        for (int end = path.length(); end > 0 && links.size() > 0; end = path.lastIndexOf('/', end - 1)) {
            if (links.contains(key(path.substring(0, end)))) {
                throw unsafe(directory, name, "leads through a symbolic link");
            }
        }
        return path;
    }

    private static UnsafeEntryException unsafe(String directory, String name, String reason) {
        return new UnsafeEntryException("the entry \"" + name + "\" of " + directory + " " + reason
                + ", which a tar archive must not do; export the directory as a CAR instead");
    }
}
