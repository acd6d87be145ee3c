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
package org.pinion.client;

import java.io.IOException;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.client.http.ChunkedOutput;
import org.pinion.client.http.StreamedBody;
import org.pinion.spi.adder.AddSource;

/** Sends files and folders as a chunked multipart body, in the form of the reference's client. */
final class Upload extends StreamedBody {
    private final AddSource source;
    private final String boundary;

    Upload(AddSource source) {
        this(source, "pinion-" + UUID.randomUUID().toString().replace("-", ""));
    }

    private Upload(AddSource source, String boundary) {
        super("multipart/form-data; boundary=" + boundary);
        this.source = source;
        this.boundary = boundary;
    }

    @Override
    protected void write(ChunkedOutput out) throws IOException {
        for (AddSource.Entry entry = next(); entry != null; entry = next()) {
            out.text(head(entry));
            copy(entry.content(), out);
            out.text("\r\n");
        }
        out.text("--" + boundary + "--\r\n");
    }

    private AddSource.@Nullable Entry next() throws SourceFailure {
        try {
            return source.next();
        } catch (IOException e) {
            throw new SourceFailure(e);
        }
    }

    private String head(AddSource.Entry entry) {
        String type = switch (entry.kind()) {
            case FILE -> "application/octet-stream";
            case FOLDER -> "application/x-directory";
            case LINK -> "application/symlink";
        };
        String absolute = entry.absolutePath()
                .map(path -> "Abspath-Encoded: " + ClusterClient.encode(path) + "\r\n")
                .orElse("");
        String attributes = Queries.of(entry.attributes()).entrySet().stream()
                .map(attribute -> attribute.getKey() + "=" + attribute.getValue())
                .collect(Collectors.joining("&"));
        String field = attributes.isEmpty() ? "file" : "file?" + attributes;
        return "--" + boundary + "\r\n" + absolute + "Content-Disposition: form-data; name=\"" + field
                + "\"; filename=\"" + ClusterClient.encode(entry.path()) + "\"\r\nContent-Type: " + type + "\r\n\r\n";
    }
}
