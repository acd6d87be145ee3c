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
package org.pinion.consensus.raft.support;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.pinion.ipld.multiformats.Varint;

/** The strings in requests: each is UTF-8 after its length as a varint. */
public final class Texts {
    private Texts() {}

    public static void write(ByteArrayOutputStream out, String... texts) {
        for (String text : texts) {
            byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
            out.writeBytes(Varint.encode(bytes.length));
            out.writeBytes(bytes);
        }
    }

    /** Throws an unchecked exception if the text is truncated. */
    public static String read(ByteBuffer in) {
        byte[] bytes = new byte[Varint.readInt(in, in.remaining())];
        in.get(bytes);
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
