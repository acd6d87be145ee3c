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
package org.pinion.supervision;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.framework.BundleContext;

/**
 * Karaf keeps what it has read from any URL but a plain {@code mvn:} one for ever, as {@code data/tmp/HASH-FILENAME}, and has no API to
 * discard it. A changed library behind the same {@code wrap:} URL would never be installed.
 */
final class KarafDownloads {
    private static final Pattern ARTIFACT = Pattern.compile("mvn:(?:[^!]*!)?[^/]+/([^/]+)/([^/$]+)");

    private KarafDownloads() {}

    /** Makes Karaf read the URL of a bundle again, unless that bundle is installed. */
    static void discard(BundleContext context, String url) throws IOException {
        if (url.startsWith("mvn:") || context.getBundle(url) != null) {
            return;
        }
        Matcher artifact = ARTIFACT.matcher(url);
        String names = Pattern.quote(url.substring(url.lastIndexOf('/') + 1))
                + (artifact.find() ? "|" + Pattern.quote(artifact.group(1) + "-" + artifact.group(2)) + "[.-].*" : "");
        Pattern download = Pattern.compile("\\p{XDigit}{1,8}-(" + names + ")");
        try (DirectoryStream<Path> files =
                Files.newDirectoryStream(Path.of(context.getProperty("karaf.data"), "tmp"))) {
            for (Path file : files) {
                if (download.matcher(String.valueOf(file.getFileName())).matches()) {
                    Files.delete(file);
                }
            }
        }
    }
}
