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
package org.pinion.client.catalogue;

import java.io.IOException;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** What an upload takes from a file or folder, and what it leaves out. The upload itself reports what cannot be read. */
final class FolderSurvey extends SimpleFileVisitor<Path> {
    private static final int MAX_NAMES = 20;

    private final Path top;
    private final Predicate<String> selects;

    /** By file name, so that a thousand files of one name do not hide another. */
    private final Map<String, Omission> omissions = new TreeMap<>();

    private long unlisted;
    private long bytes;
    private boolean isEmpty = true;

    private record Omission(String example, long others) {}

    private FolderSurvey(Path top, Predicate<String> selects) {
        this.top = top;
        this.selects = selects;
    }

    /** Walks the entries whose names are selected, without following links. */
    static FolderSurvey of(Path top, Predicate<String> selects) throws IOException {
        FolderSurvey survey = new FolderSurvey(top, selects);
        Files.walkFileTree(top, survey);
        return survey;
    }

    long bytes() {
        return bytes;
    }

    /** Whether only folders are selected. */
    boolean isEmpty() {
        return isEmpty;
    }

    /** The paths that are not selected, as one line; empty if there are none. */
    String leftOut() {
        List<String> parts = new ArrayList<>();
        omissions
                .values()
                .forEach(one -> parts.add(
                        one.example + (one.others == 0 ? "" : " (and " + one.others + " more of that name)")));
        return String.join(", ", parts) + (unlisted == 0 ? "" : ", and " + unlisted + " more");
    }

    private boolean takes(Path file) {
        String name = String.valueOf(file.getFileName());
        if (file.equals(top) || selects.test(name)) {
            return true;
        }
        if (omissions.size() < MAX_NAMES || omissions.containsKey(name)) {
            omissions.merge(
                    name,
                    new Omission(top.relativize(file).toString(), 0),
                    (first, next) -> new Omission(first.example, first.others + 1));
        } else {
            unlisted++;
        }
        return false;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes attributes) {
        return takes(folder) ? FileVisitResult.CONTINUE : FileVisitResult.SKIP_SUBTREE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes attributes) {
        if (takes(file)) {
            isEmpty = false;
            bytes += attributes.isRegularFile() ? attributes.size() : 0;
        }
        return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException e) {
        isEmpty &= !takes(file);
        return FileVisitResult.CONTINUE;
    }
}
