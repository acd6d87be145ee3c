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
package org.pinion.config.check;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.pinion.spi.config.internal.ConfigFiles.Store;

/** Checks before the start that the datastore's folder is writable or can be created. It opens and creates nothing. */
public final class DatastoreFolderCheck {
    private DatastoreFolderCheck() {}

    public static void check(Store store, List<String> faults) {
        Path place = store.folder().resolve(store.factory());
        Path there = place;
        while (there != null && !Files.exists(there)) {
            there = there.getParent();
        }
        if (there == null) {
            return;
        }
        String where = "datastore." + store.section() + " is kept in " + place + ", but " + there;
        if (!Files.isDirectory(there)) {
            faults.add(where + " is not a folder");
        } else if (!Files.isWritable(there)) {
            faults.add(where + " cannot be written: permission denied");
        }
    }
}
