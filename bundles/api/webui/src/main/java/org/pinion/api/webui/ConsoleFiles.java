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
package org.pinion.api.webui;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URL;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import java.util.zip.CRC32C;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;

/**
 * Finds the console's own files, and those that active bundles contribute in {@code OSGI-INF/console}. The bundles are looked up
 * for each request, so nothing runs while nobody uses the console. Thread-safe.
 */
final class ConsoleFiles {
    /** The file in which a bundle declares its views. */
    static final String DESCRIPTOR = "views.json";
    /** Stands for the console itself in place of a bundle's symbolic name. */
    static final String OWN = "";

    static final int MAX_FILE_BYTES = 4 << 20;

    /** The framework property that names a folder whose files take precedence, and are read for every request. */
    private static final String FOLDER = "pinion.webui.folder";

    private static final String CONTRIBUTED = "OSGI-INF/console/";
    private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]*(\\.[a-z0-9]+)+");
    private static final int MAX_CACHED_FILES = 256;

    private final BundleContext context;
    private final Map<String, Content> cache = new ConcurrentHashMap<>();

    /** A file, its gzipped form, and its ETag. */
    record Content(byte[] plain, byte[] packed, String tag) {}

    ConsoleFiles(BundleContext context) {
        this.context = context;
    }

    /** The active bundles that declare views, by symbolic name, in the order of their installation. */
    Map<String, Bundle> contributors() {
        Map<String, Bundle> found = new LinkedHashMap<>();
        Arrays.stream(context.getBundles())
                .filter(bundle -> bundle.getSymbolicName() != null && entry(bundle, DESCRIPTOR) != null)
                .sorted(Comparator.comparingLong(Bundle::getBundleId))
                .forEach(bundle -> found.putIfAbsent(bundle.getSymbolicName(), bundle));
        return found;
    }

    /**
     * Returns a file, or null if there is none.
     *
     * @param owner a bundle's symbolic name, or {@link #OWN}
     */
    @Nullable
    Content find(String owner, String name) throws IOException {
        if (!NAME.matcher(name).matches()) {
            return null;
        }
        Bundle bundle = owner.equals(OWN) ? context.getBundle() : contributors().get(owner);
        if (bundle == null) {
            return null;
        }
        String folder = context.getProperty(FOLDER);
        if (folder != null && !folder.isEmpty() && Files.isRegularFile(Path.of(folder, owner, name))) {
            return read(Path.of(folder, owner, name).toUri().toURL(), name);
        }
        String key = bundle.getBundleId() + "/" + bundle.getLastModified() + "/" + name;
        Content content = cache.get(key);
        if (content == null) {
            URL url = owner.equals(OWN) ? ConsoleFiles.class.getResource("pages/" + name) : entry(bundle, name);
            if (url == null) {
                return null;
            }
            content = read(url, name);
            if (cache.size() >= MAX_CACHED_FILES) {
                cache.clear();
            }
            cache.put(key, content);
        }
        return content;
    }

    private static @Nullable URL entry(Bundle bundle, String name) {
        try {
            return bundle.getState() == Bundle.ACTIVE ? bundle.getEntry(CONTRIBUTED + name) : null;
        } catch (IllegalStateException uninstalled) {
            return null;
        }
    }

    private static Content read(URL url, String name) throws IOException {
        byte[] bytes;
        try (InputStream in = url.openStream()) {
            bytes = in.readNBytes(MAX_FILE_BYTES + 1);
        }
        if (bytes.length > MAX_FILE_BYTES) {
            throw new IOException(name + " is larger than the limit of " + MAX_FILE_BYTES + " bytes; split it");
        }
        ByteArrayOutputStream packed = new ByteArrayOutputStream();
        try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
            out.write(bytes);
        }
        CRC32C sum = new CRC32C();
        sum.update(bytes);
        String tag = "W/\"" + Long.toHexString(sum.getValue()) + '-' + Integer.toHexString(bytes.length) + '"';
        return new Content(bytes, packed.toByteArray(), tag);
    }
}
