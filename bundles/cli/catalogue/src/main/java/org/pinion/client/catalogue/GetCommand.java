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
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.pinion.client.ApiException;
import org.pinion.client.ContentCalls;
import org.pinion.client.ContentEntry;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.config.internal.ByteSize;

/** One run of {@code get}. For one thread. */
final class GetCommand {
    private final CommandRun call;
    private final ContentCalls content;
    private final String target;
    private final boolean car;

    private GetCommand(CommandRun call) {
        this.call = call;
        this.content = ContentCommands.calls(call);
        this.target = call.argument(0);
        this.car = call.flag("car");
    }

    static void run(CommandRun call) throws IOException {
        GetCommand command = new GetCommand(call);
        if (call.option("output").equals("-")) {
            command.printCar();
        } else {
            command.save();
        }
    }

    private void printCar() throws IOException {
        if (!car || call.output().isTerminal()) {
            throw call.unusable("output", "- is only for --car into a pipe or a file; cat prints a file");
        }
        try {
            ContentEntry root = content.stat(target);
            try (TransferProgress progress = progress(root)) {
                CarDownload.toStream(content, root.cid(), ContentCommands.standardOutput(call), progress);
            }
        } catch (ApiException failure) {
            throw ContentCommands.onStandardError(call, failure);
        }
    }

    private void save() throws IOException {
        ContentEntry root = content.stat(target);
        if (!car && root.type() == ContentEntry.Type.OTHER) {
            throw failed(target + " is not a file or a directory; download it with --car");
        }
        DownloadTarget destination = new DownloadTarget(outputPath(root), root.cid(), car, call.flag("force"));
        TransferProgress progress = progress(root);
        long files = 1;
        try (progress) {
            destination.check(!car && root.type() == ContentEntry.Type.DIRECTORY);
            if (car) {
                CarDownload.toFile(content, root.cid(), destination.partial(), progress);
            } else {
                files = new TreeDownload(content, call.sender(), progress, call.flag("skip-unsafe"))
                        .run(root, destination.partial());
            }
            destination.complete();
        } catch (ApiException failure) {
            throw new ApiException(
                    failure.code(), ContentCommands.printable(failure.getMessage() + destination.abandon()));
        } catch (IOException failure) {
            throw failed(describe(failure) + destination.abandon());
        }
        report(root, destination.path(), files, progress);
    }

    private TransferProgress progress(ContentEntry root) {
        boolean shown = call.flag("progress") || (call.surroundings().shown() && !call.flag("quiet"));
        return new TransferProgress(call, shown, root.type() == ContentEntry.Type.OTHER ? -1 : root.size());
    }

    private Path outputPath(ContentEntry root) {
        String output = call.option("output");
        boolean into = output.isEmpty() || output.matches("(?s).*/|(.*/)?\\.\\.?");
        return into ? Path.of(output).resolve(defaultName(root) + (car ? ".car" : "")) : Path.of(output);
    }

    /** The last name of the target as the user typed it, so that neither the peer nor the content chooses the path. */
    private String defaultName(ContentEntry root) {
        List<String> names = IpfsPath.split(
                ContentReferences.parseExplicit(target).map(IpfsPath::toString).orElse(target));
        String name = names.isEmpty() ? "" : names.get(names.size() - 1);
        return DownloadTarget.isSafeName(name) ? name : root.cid().toString();
    }

    private static String describe(IOException failure) {
        if (failure instanceof AccessDeniedException denied) {
            return "no permission to write " + denied.getFile();
        }
        if (failure instanceof FileSystemException other && other.getReason() == null) {
            return "cannot write " + other.getFile() + " (" + other.getClass().getSimpleName() + ")";
        }
        return Objects.requireNonNullElse(failure.getMessage(), "the download was interrupted");
    }

    private RuntimeException failed(String why) {
        return call.failed("downloading", ContentCommands.printable(why));
    }

    private void report(ContentEntry root, Path path, long files, TransferProgress progress) throws IOException {
        if (call.flag("quiet")) {
            return;
        }
        if (call.encoding().isJson()) {
            call.output().raw(ContentCommands.json(root, "path", path.toString()));
            return;
        }
        boolean tree = !car && root.type() == ContentEntry.Type.DIRECTORY;
        long resumed = progress.resumedBytes();
        call.print("saved " + ContentCommands.printable(path.toString()) + ": "
                + (tree ? files + (files == 1 ? " file, " : " files, ") : "")
                + ByteSize.format(progress.totalBytes())
                + (resumed > 0 ? ", " + ByteSize.format(resumed) + " of it from an earlier run" : "") + "\n");
    }
}
