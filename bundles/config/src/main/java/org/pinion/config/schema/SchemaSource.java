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
package org.pinion.config.schema;

import java.io.IOException;
import java.io.InputStream;
import org.pinion.common.text.TextFile;
import org.pinion.config.file.JsonTree;

/**
 * The unparsed schema resource of one bundle.
 *
 * @param bundle the bundle's symbolic name
 * @param origin the jar or the bundle, for messages
 * @param text the content of the resource
 */
public record SchemaSource(String bundle, String origin, String text) {
    /** The path of the resource in a bundle. */
    public static final String RESOURCE = "OSGI-INF/settings.json";

    private static final int MAX_BYTES = 1 << 20;

    /** Opens a resource. */
    @FunctionalInterface
    public interface Opener {
        /** Returns a stream that the caller closes. */
        InputStream open() throws IOException;
    }

    /**
     * Reads a resource.
     *
     * @throws IOException if it cannot be read or is larger than 1 MiB
     */
    public static SchemaSource read(String bundle, String origin, Opener opener) throws IOException {
        try (InputStream in = opener.open()) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new IOException("it is larger than the limit of " + MAX_BYTES + " bytes");
            }
            return new SchemaSource(bundle, origin, TextFile.decodeLeniently(bytes));
        }
    }

    Attributes parse() {
        return new Attributes("", JsonTree.parseObject(text));
    }
}
