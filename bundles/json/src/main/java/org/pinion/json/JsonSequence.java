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
package org.pinion.json;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.exc.StreamConstraintsException;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import org.jspecify.annotations.Nullable;

/** The JSON documents of a stream of any length. Each is bounded, because its reader builds it in memory. For one thread. */
public final class JsonSequence extends FilterInputStream {

    private static final JsonFactory JSON = new JsonFactory();

    private final JsonFactory factory;
    private final long maxBytes;
    private @Nullable JsonParser parser;
    private long documentBytes;

    /**
     * Takes over a stream.
     *
     * @param maxBytes reading fails for a document that is longer by more than the parser's buffer
     */
    public JsonSequence(InputStream in, long maxBytes) {
        this(in, maxBytes, JSON);
    }

    /** The same, with the further limits of a factory. */
    public JsonSequence(InputStream in, long maxBytes, JsonFactory factory) {
        super(in);
        this.factory = factory;
        this.maxBytes = maxBytes;
    }

    /** The parser of all documents. The first call waits for the first bytes. */
    public JsonParser parser() throws IOException {
        if (parser == null) {
            parser = factory.createParser(this);
        }
        return parser;
    }

    /** Moves the parser to the next token, from which the bound counts again; null at the end. */
    public @Nullable JsonToken next() throws IOException {
        documentBytes = 0;
        return parser().nextToken();
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (documentBytes > maxBytes) {
            throw new StreamConstraintsException("a single document has more than " + maxBytes + " bytes");
        }
        int size = super.read(target, offset, length);
        documentBytes += Math.max(0, size);
        return size;
    }
}
