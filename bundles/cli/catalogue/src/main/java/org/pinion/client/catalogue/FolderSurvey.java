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
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.pinion.client.TerminalText;
import org.pinion.client.add.FileSelection;
import org.pinion.client.add.FileWalk;
import org.pinion.client.add.LocalFile;
import org.pinion.spi.adder.AddSource.Kind;

/** What an upload takes from files and folders, what it leaves out, and what it would fail on. */
final class FolderSurvey {
    private static final int MAX_NAMES = 20;

    /** By file name, so that a thousand files of one name do not hide another. */
    private final Map<String, Omission> omissions = new TreeMap<>();

    private final List<String> faults = new ArrayList<>();
    private long unlisted;
    private long faultCount;
    private String firstLink = "";
    private long links;
    private long bytes;
    private boolean isEmpty = true;

    private record Omission(String example, long others) {}

    private FolderSurvey() {}

    static FolderSurvey of(List<Path> paths, FileSelection selection) {
        FolderSurvey survey = new FolderSurvey();
        for (Path top : paths) {
            survey.walk(new FileWalk(
                    List.of(top), selection, file -> survey.omit(paths.size() == 1 ? top.relativize(file) : file)));
        }
        return survey;
    }

    private void walk(FileWalk walk) {
        while (true) {
            try {
                LocalFile file = walk.next();
                if (file == null) {
                    return;
                }
                count(file, walk.isLive());
            } catch (IOException e) {
                fault(String.valueOf(e.getMessage()));
            }
        }
    }

    private void count(LocalFile file, boolean isLive) {
        bytes += file.bytes();
        isEmpty &= file.kind() == Kind.FOLDER;
        if (file.kind() == Kind.LINK && links++ == 0) {
            firstLink = file.path();
        } else if (file.kind() == Kind.FILE && !isLive && !Files.isReadable(file.file())) {
            fault(file.file() + ": permission denied");
        }
    }

    private void fault(String message) {
        if (faultCount++ < MAX_NAMES) {
            faults.add(TerminalText.safe(message));
        }
    }

    private void omit(Path file) {
        String name = String.valueOf(file.getFileName());
        if (omissions.size() < MAX_NAMES || omissions.containsKey(name)) {
            omissions.merge(
                    name,
                    new Omission(file.toString(), 0),
                    (first, next) -> new Omission(first.example, first.others + 1));
        } else {
            unlisted++;
        }
    }

    /** Fails with the entries that cannot be added, followed by the advice. */
    void requireAddable(CommandRun call, String advice) {
        if (!faults.isEmpty()) {
            throw call.failed(
                    "",
                    String.join(". ", faults) + andMore(faultCount - faults.size()) + ". Nothing was sent" + advice);
        }
    }

    long bytes() {
        return bytes;
    }

    /** Whether only folders are selected. */
    boolean isEmpty() {
        return isEmpty;
    }

    /** The links that are not followed, as one line; empty if there are none. */
    String links() {
        return firstLink + andMore(links - 1);
    }

    /** The paths that are not selected, as one line; empty if there are none. */
    String leftOut() {
        return omissions.values().stream()
                        .map(one ->
                                one.example + (one.others == 0 ? "" : " (and " + one.others + " more of that name)"))
                        .collect(Collectors.joining(", "))
                + andMore(unlisted);
    }

    private static String andMore(long count) {
        return count > 0 ? ", and " + count + " more" : "";
    }
}
