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
package org.pinion.ipld.dag;

import org.pinion.ipld.multiformats.Codecs;

/** The {@link CodecRegistry} has no codec for a code. Unlike a malformed block, this ends when the codec is installed. */
public final class UnknownCodecException extends IllegalArgumentException {
    private static final long serialVersionUID = 1L;

    /** The message begins with "unknown codec 0x" and the code in hexadecimal. */
    public UnknownCodecException(long code) {
        super("unknown codec 0x" + Long.toHexString(code)
                + Codecs.name(code).map(name -> " (" + name + ")").orElse(""));
    }
}
