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
package org.pinion.config.file;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.TextFile;

/** Reads service.json, or what its {@code source} names. Unknown keys and the order of all keys stay as they are. */
public final class ServiceFile {
    public static final String FILE = "service.json";
    public static final int MAX_BYTES = 16 * 1024 * 1024;

    /** The keys of {@code cluster} that choose the features. Beside {@code source}, they override the fetched ones. */
    public static final List<String> FEATURE_KEYS = List.of("profile", "features");

    private static final Duration FETCHING = Duration.ofMinutes(2);

    private static final String ACCEPT_PLUGINS = "accept_plugins";

    private ServiceFile() {}

    /**
     * A configuration as it stands.
     *
     * @param json the whole object
     * @param origin file or address, for messages
     */
    public record Raw(Map<String, @Nullable Object> json, String origin) {
        /** Whether it comes from another place than this folder's file. */
        public boolean isFetched(Path folder) {
            return !origin.equals(folder.resolve(FILE).toString());
        }
    }

    /**
     * Reads the file and follows its source.
     *
     * @throws IllegalArgumentException if it is missing or no JSON object, or the source cannot be had
     */
    public static Raw read(Path folder) throws IOException {
        return read(folder, ServiceFile::fetch);
    }

    /** Does the same with another way to download the text of a source. */
    public static Raw read(Path folder, UnaryOperator<String> download) throws IOException {
        Path file = folder.resolve(FILE);
        Map<String, @Nullable Object> json = parse(file);
        String source = source(json, file.toString());
        if (source.isEmpty()) {
            return new Raw(RepinningChoice.asRead(ConfigDocument.copyOf(json)).json(), file.toString());
        }
        Map<String, @Nullable Object> fetched = parse(download.apply(source), source);
        if (!source(fetched, source).isEmpty()) {
            throw new IllegalArgumentException(
                    file + ": source = " + source + ": a sourced configuration cannot point to another source");
        }
        ConfigDocument merged = ConfigDocument.copyOf(fetched);
        // Whoever serves the configuration must not be able to run code here.
        if (merged.json().get("cluster") instanceof Map<?, ?> remote) {
            remote.keySet().removeIf(key -> ACCEPT_PLUGINS.equalsIgnoreCase(String.valueOf(key)));
        }
        if (json.get("cluster") instanceof Map<?, ?> own) {

            FEATURE_KEYS.stream().filter(own::containsKey).forEach(key -> merged.set("cluster", key, own.get(key)));
        }
        return new Raw(RepinningChoice.asRead(merged).json(), source);
    }

    /** Downloads the text at a URL. */
    public static String fetch(String url) {
        return new RemoteConfigSource(FETCHING).text(url);
    }

    /**
     * Reads one file.
     *
     * @throws IllegalArgumentException if it is missing or no JSON object
     */
    public static Map<String, @Nullable Object> parse(Path file) throws IOException {
        return parse(text(file), file.toString());
    }

    private static String text(Path file) throws IOException {
        try {
            if (Files.size(file) > MAX_BYTES) {
                throw new IllegalArgumentException(file + ": larger than " + MAX_BYTES + " bytes");
            }
            return TextFile.read(file);
        } catch (NoSuchFileException e) {
            throw new IllegalArgumentException(
                    "open " + file + ": no such file or directory; make one with: ipfs-cluster-service --config "
                            + file.getParent() + " init --private (omit --private to use Kubo)",
                    e);
        } catch (java.nio.file.AccessDeniedException e) {
            throw new IllegalArgumentException("open " + file + ": permission denied", e);
        }
    }

    private static Map<String, @Nullable Object> parse(String text, String origin) {
        try {
            return JsonTree.parseObject(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(origin + ": error parsing JSON: " + e.getMessage(), e);
        }
    }

    private static String source(Map<String, @Nullable Object> json, String origin) {
        Object source = json.get("source");
        if (source == null) {
            return "";
        }
        if (source instanceof String text) {
            return text;
        }
        throw new IllegalArgumentException(origin + ": source is " + JsonTree.typeOf(source) + ", must be a string");
    }
}
