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
package org.pinion.state;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * The fields of a pin that searching and sorting need. Reading only these is several times faster than decoding the pin.
 *
 * @param name empty if it has none
 * @param createdSecond since 1970; 0 if it has no time
 */
record PinSummary(String name, long createdSecond) {
    private static final int OPTIONS = 6 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int NAME = 3 << 3 | WireFormat.WIRETYPE_LENGTH_DELIMITED;
    private static final int TIME = 7 << 3 | WireFormat.WIRETYPE_VARINT;

    /** Reads the form of {@link ProtobufPinCodec}; null if it is malformed. */
    static @Nullable PinSummary read(byte[] encoded) {
        CodedInputStream in = CodedInputStream.newInstance(encoded);
        String name = "";
        long second = 0;
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                switch (tag) {
                    case OPTIONS -> name = name(in);
                    case TIME -> second = in.readUInt64();
                    default -> in.skipField(tag);
                }
            }
        } catch (IOException malformed) {
            return null;
        }
        return new PinSummary(name, Math.max(0, second));
    }

    private static String name(CodedInputStream in) throws IOException {
        int outer = in.pushLimit(in.readRawVarint32());
        String name = "";
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag == NAME) {
                name = in.readString();
            } else {
                in.skipField(tag);
            }
        }
        in.popLimit(outer);
        return name;
    }
}
