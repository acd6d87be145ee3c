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
import java.io.InputStream;
import java.util.UUID;
import org.pinion.client.http.ChunkedOutput;
import org.pinion.client.http.StreamedBody;

/** A {@code multipart/form-data} body that consists of one file without a name or a media type. */
final class FileForm extends StreamedBody {
    private final String boundary;
    private final InputStream content;

    FileForm(InputStream content) {
        this(UUID.randomUUID().toString(), content);
    }

    private FileForm(String boundary, InputStream content) {
        super("multipart/form-data; boundary=" + boundary);
        this.boundary = boundary;
        this.content = content;
    }

    @Override
    protected void write(ChunkedOutput out) throws IOException {
        out.text("--" + boundary + "\r\nContent-Disposition: form-data; name=\"file\"\r\n\r\n");
        copy(content, out);
        out.text("\r\n--" + boundary + "--\r\n");
    }
}
