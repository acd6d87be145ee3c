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
package org.pinion.manual;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.Properties;

/** The files of the site that have no source in the manual: the style sheet and the scripts of the search. */
final class Assets {
    static final String STYLESHEET = "manual.css";
    static final String SEARCH_SCRIPT = "search.js";
    static final String SEARCH_LIBRARY = "fuse.min.js";

    private Assets() {}

    static void copyTo(Path folder) throws IOException {
        copy(STYLESHEET, folder.resolve(STYLESHEET));
        copy(SEARCH_SCRIPT, folder.resolve(SEARCH_SCRIPT));
        Properties library = new Properties();
        try (InputStream in = open("/META-INF/maven/org.webjars.npm/fuse.js/pom.properties")) {
            library.load(in);
        }
        copy(
                "/META-INF/resources/webjars/fuse.js/" + library.getProperty("version") + "/dist/" + SEARCH_LIBRARY,
                folder.resolve(SEARCH_LIBRARY));
    }

    private static void copy(String resource, Path file) throws IOException {
        try (InputStream in = open(resource)) {
            Files.copy(in, file);
        }
    }

    private static InputStream open(String resource) {
        return Objects.requireNonNull(Assets.class.getResourceAsStream(resource), resource);
    }
}
