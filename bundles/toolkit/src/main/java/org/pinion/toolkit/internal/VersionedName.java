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
package org.pinion.toolkit.internal;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;

/** Finds the names of which a pin is a version. */
public final class VersionedName {
    /** The kind of owner for the versions of {@link PinNames}. */
    public static final String PIN_VERSION = "version";

    private static final int DIGEST_BYTES = 12;

    private VersionedName() {}

    /** Stands for a user or for the name of a pin in record keys and in owners' IDs, which are short and which followers can read. */
    public static String digest(String text) {
        return HexFormat.of()
                .formatHex(
                        Multihash.sha256(text.getBytes(StandardCharsets.UTF_8)).digest(), 0, DIGEST_BYTES);
    }

    /** Whether a pin lists a version, or an attempt to make one, of anybody's pin name. */
    public static boolean isVersionOf(Pin pin, String pinName) {
        return OwnerMarks.of(pin).listed().stream()
                .anyMatch(owner -> owner.kind().equals(PIN_VERSION) && of(owner).endsWith(digest(pinName)));
    }

    /** The published or followed name, or one of them if several keep the pin; empty if it is no version. */
    public static String of(Pin pin) {
        if (!OwnerMarks.isMarked(pin)) {
            return "";
        }
        for (OwnerId owner : OwnerMarks.of(pin).listed()) {
            if (owner.kind().equals(OwnerMarks.UNLISTED_VERSIONS.kind())
                    || owner.kind().equals("follow")) {
                String name = of(owner);
                return name.isEmpty() ? pin.options().name() : name;
            }
        }
        return "";
    }

    /** The name in the ID of a version; empty for {@link OwnerMarks#UNLISTED_VERSIONS}. */
    public static String of(OwnerId version) {
        return version.id().substring(0, Math.max(0, version.id().lastIndexOf('/')));
    }
}
