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
package org.pinion.plugins;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import org.osgi.framework.Constants;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** What an uploaded file is, judged by its content. */
record PluginFile(String extension, String version) {
    static final int MAX_BYTES = 64 << 20;

    private static final Pattern FEATURES = Pattern.compile("repository/.*/([^/]+)/(?!maven-metadata)[^/]+\\.xml");
    private static final int MAX_MANIFEST_BYTES = 1 << 20;
    private static final int MAX_VERSION_CHARS = 64;

    /** Throws {@code BAD_REQUEST} unless it is a bundle or a KAR. */
    static PluginFile inspect(Path file, String shownName) {
        try (ZipFile zip = new ZipFile(file.toFile())) {
            Attributes manifest = manifest(zip);
            if (manifest.getValue(Constants.BUNDLE_SYMBOLICNAME) != null) {
                return of("jar", Objects.requireNonNullElse(manifest.getValue(Constants.BUNDLE_VERSION), "0.0.0"));
            }
            return zip.stream()
                    .map(entry -> FEATURES.matcher(entry.getName()))
                    .filter(Matcher::matches)
                    .findFirst()
                    .map(features -> of("kar", features.group(1)))
                    .orElseThrow(
                            () -> new ClusterException(
                                    ErrorCode.BAD_REQUEST,
                                    shownName
                                            + " is neither a bundle, whose manifest has Bundle-SymbolicName, nor a KAR with a features file; put a plain library into a KAR beside its bundle"));
        } catch (IOException | IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    shownName + " is not a jar or a KAR, or is incomplete (" + e.getMessage() + "); build it again",
                    e);
        }
    }

    private static Attributes manifest(ZipFile zip) throws IOException {
        ZipEntry entry = zip.getEntry(JarFile.MANIFEST_NAME);
        try (InputStream in = entry == null ? InputStream.nullInputStream() : zip.getInputStream(entry)) {
            return new Manifest(new ByteArrayInputStream(in.readNBytes(MAX_MANIFEST_BYTES))).getMainAttributes();
        }
    }

    private static PluginFile of(String extension, String version) {
        String plain = version.strip().replaceAll("[^\\w.+-]", "_");
        return new PluginFile(extension, plain.substring(0, Math.min(plain.length(), MAX_VERSION_CHARS)));
    }

    /** The name of a file without its version, its extension, and the number that a browser gives a second download. */
    static String defaultName(String file) {
        return file.toLowerCase(Locale.ROOT)
                .replaceFirst("( ?\\(\\d+\\))?\\.(jar|kar)$", "")
                .replaceFirst("[-_]v?\\d+([.-].*)?$", "");
    }

    /** Copies at most {@link #MAX_BYTES}, and throws {@code TOO_LARGE} if there are more. */
    static void copy(InputStream in, OutputStream out) throws IOException {
        byte[] buffer = new byte[64 << 10];
        long bytes = 0;
        for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
            bytes += read;
            if (bytes > MAX_BYTES) {
                throw new ClusterException(
                        ErrorCode.TOO_LARGE,
                        "the file has more than " + (MAX_BYTES >> 20)
                                + " MiB, the limit of a plugin; split it, or copy it into each peer's deploy folder");
            }
            out.write(buffer, 0, read);
        }
    }
}
