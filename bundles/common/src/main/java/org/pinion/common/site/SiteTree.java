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
package org.pinion.common.site;

import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.unixfs.NoSuchEntryException;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.multiformats.Cid;

/** The reads of {@link SiteFiles}; an implementation may cache them. A block that cannot be read is an exception, never null. */
@FunctionalInterface
public interface SiteTree {
    /** Reads the site's blocks. */
    UnixFsReader reader();

    /** Returns an entry of a directory; null if it has none of that name. */
    default @Nullable Cid child(Cid directory, String name) throws IOException {
        try {
            return reader().resolve(directory, name);
        } catch (NoSuchEntryException none) {
            return null;
        }
    }

    /** Describes a dag-pb node; null if it is known not to be UnixFS. */
    default @Nullable UnixFsStat describe(Cid node) throws IOException {
        return reader().stat(node);
    }
}
