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
package org.pinion.cli.ctl;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.pinion.cli.ctl.Contexts.Context;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.spi.datastore.internal.DurableFiles;

/** Reads and writes the private file that holds the contexts. Its errors name the file and never quote it. */
final class ContextFile {
    static final String VARIABLE = "PINION_CONTEXTS";

    private static final String FORMAT = "pinion-contexts/1";
    private static final int MAX_BYTES = 1 << 20;
    private static final Duration LOCK_POLL = Duration.ofMillis(50);
    private static final int LOCK_ATTEMPTS = 200;

    /** Empty if the environment names no place for the file. */
    private final String location;

    ContextFile(Map<String, String> environment) {
        String config = environment.getOrDefault("XDG_CONFIG_HOME", "");
        String home = environment.getOrDefault("HOME", "");
        String base = config.startsWith("/") ? config : home.isEmpty() ? "" : home + "/.config";
        location = environment.getOrDefault(VARIABLE, base.isEmpty() ? "" : base + "/pinion/contexts.json");
    }

    String location() {
        return location;
    }

    Contexts read() {
        Path file = Path.of(location);
        if (location.isEmpty() || !Files.exists(file)) {
            return Contexts.NONE;
        }
        try {
            if (!Files.isRegularFile(file) || Files.size(file) > MAX_BYTES) {
                throw broken("it is not a regular file of at most " + MAX_BYTES + " bytes");
            }
            PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
            if (view != null) {
                checkOwner(file, view.readAttributes());
            }
            Contexts contexts = parse(Files.readAllBytes(file));
            if (view != null
                    && !PosixFilePermissions.toString(view.readAttributes().permissions())
                            .endsWith("------")) {
                throw unusable("other users have access to it; check its content, and run: chmod 600 " + location);
            }
            return contexts;
        } catch (IOException e) {
            throw unusable(reason(e));
        }
    }

    /** Only root can read the private file of another user, as happens under sudo. Other users may have no name to compare. */
    private void checkOwner(Path file, PosixFileAttributes attributes) {
        String user = System.getProperty("user.name", "");
        String owner = attributes.owner().getName();
        if (!owner.equals(user) && (user.equals("root") || !Files.isReadable(file))) {
            throw unusable("it belongs to the user " + owner + "; set " + VARIABLE + " to a file of your own");
        }
    }

    private Contexts parse(byte[] content) {
        Object document;
        try (JsonRows rows = new JsonRows(new ByteArrayInputStream(content), false, MAX_BYTES, () -> {})) {
            if (!rows.next() || rows.next()) {
                throw broken("it is not one JSON object");
            }
            document = rows.row();
        } catch (IOException mayQuoteToken) {
            throw broken("it is not valid JSON");
        }
        if (!JsonRows.text(document, "format").equals(FORMAT)
                || !(JsonRows.field(document, "contexts") instanceof List<?> rows)) {
            throw broken("it does not have the format " + FORMAT + ", so another program or a later release wrote it");
        }
        List<Context> all = new ArrayList<>();
        for (Object row : rows) {
            Context context = new Context(
                    JsonRows.text(row, "name"),
                    JsonRows.text(row, "host"),
                    JsonRows.text(row, "user"),
                    JsonRows.text(row, "token"),
                    !JsonRows.text(row, "certificate").equals("unchecked"),
                    new ServerTrust(
                            JsonRows.text(row, "fingerprint"),
                            JsonRows.text(row, "ca_file"),
                            JsonRows.text(row, "ca_folders")));
            if (!isValid(context) || all.stream().anyMatch(other -> other.name().equals(context.name()))) {
                throw broken("context number " + (all.size() + 1) + " has an invalid name, host or token");
            }
            all.add(context);
        }
        Contexts contexts = new Contexts(JsonRows.text(document, "current"), all);
        if (!contexts.current().isEmpty() && contexts.find(contexts.current()).isEmpty()) {
            throw broken("\"current\" names none of its contexts");
        }
        return contexts;
    }

    private static boolean isValid(Context context) {
        try {
            ApiAddress.parse(context.host(), "host");
        } catch (CtlException invalid) {
            return false;
        }
        return !context.name().isEmpty() && Credentials.isToken(context.token());
    }

    /** Changes the file under a lock, so that concurrent commands lose no token, and returns its earlier content. */
    Contexts update(Consumer<Duration> pause, UnaryOperator<Contexts> change) {
        if (location.isEmpty()) {
            throw CtlException.doing("storing the context", "there is no place for it; set " + VARIABLE + " to a file");
        }
        read(); // Nothing is created beside a foreign file.
        Path file = Path.of(location).toAbsolutePath();
        try {
            DurableFiles.createDirectories(Objects.requireNonNull(file.getParent()));
            try (FileChannel lock = FileChannel.open(
                    Path.of(location + ".lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
                for (int attempt = 1; lock.tryLock() == null; attempt++) {
                    if (attempt == LOCK_ATTEMPTS) {
                        throw new IOException("another command is changing it; try again");
                    }
                    pause.accept(LOCK_POLL);
                }
                Contexts before = read();
                byte[] content = encode(change.apply(before));
                DurableFiles.replacePrivately(file, out -> out.write(content));
                return before;
            }
        } catch (IOException e) {
            throw CtlException.doing("writing " + location, reason(e));
        }
    }

    private static byte[] encode(Contexts contexts) {
        List<?> rows = contexts.all().stream()
                .map(context -> new TreeMap<>(Map.of(
                        "name",
                        context.name(),
                        "host",
                        context.host(),
                        "user",
                        context.user(),
                        "token",
                        context.token(),
                        "certificate",
                        context.checkCertificate() ? "checked" : "unchecked",
                        "fingerprint",
                        context.trust().fingerprint(),
                        "ca_file",
                        context.trust().file(),
                        "ca_folders",
                        context.trust().folders())))
                .toList();
        Map<String, Object> document =
                new TreeMap<>(Map.of("format", FORMAT, "current", contexts.current(), "contexts", rows));
        return (JsonRows.json(document, true) + "\n").getBytes(StandardCharsets.UTF_8);
    }

    static String reason(IOException e) {
        if (e instanceof FileAlreadyExistsException) {
            return e.getMessage() + " is not a directory";
        }
        return e.getMessage() + (e instanceof AccessDeniedException ? ": permission denied" : "");
    }

    private CtlException broken(String reason) {
        return unusable(reason + "; repair it, or move it away and run \"login URL\" again");
    }

    private CtlException unusable(String reason) {
        return CtlException.doing("reading " + location, reason);
    }
}
