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
package org.pinion.client.add;

import java.util.function.Predicate;

/**
 * What is taken from the file system.
 *
 * @param names accepts the names of the entries that are taken from folders
 * @param links which symbolic links are replaced by their targets
 * @param attributes whether entries carry their modes and modification times
 * @param pipes whether a pipe or device is read if it is named itself; within a folder it is always an error
 * @param live whether the files may change meanwhile. An entry of a folder that cannot be read is then left out, and a file that changes is
 *     read up to the size that it had when it was found. {@link UploadListener#incomplete} hears of both. Otherwise both fail the upload.
 */
public record FileSelection(Predicate<String> names, Links links, boolean attributes, boolean pipes, boolean live) {
    /** Which symbolic links are followed. */
    public enum Links {
        /** All are stored as links. */
        NONE,
        /** Those that are named themselves. */
        NAMED,
        /** Also those within folders. */
        ALL
    }

    /** A selection of files that must not change. */
    public FileSelection(Predicate<String> names, Links links, boolean attributes, boolean pipes) {
        this(names, links, attributes, pipes, false);
    }

    /** A selection without attributes that follows no link. */
    public FileSelection(Predicate<String> names, boolean pipes) {
        this(names, Links.NONE, false, pipes);
    }
}
