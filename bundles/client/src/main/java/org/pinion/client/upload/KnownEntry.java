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

import java.util.List;
import java.util.UUID;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.spi.adder.AddSource.Kind;

/**
 * A file, link or folder whose DAG is known without reading any file.
 *
 * @param key that of a file in the hash cache; otherwise null
 * @param bytes the size of the file, or of all files below the folder
 * @param children the entries of a folder, in the order of the walk
 */
record KnownEntry(
        String path, Kind kind, DagRoot root, @Nullable UUID key, long bytes, List<KnownEntry> children) {}
