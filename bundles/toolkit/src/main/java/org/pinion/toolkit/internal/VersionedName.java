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

import org.pinion.spi.Pin;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;

/** Finds the published or followed name of which a pin is a version. */
public final class VersionedName {
    private VersionedName() {}

    /** The name, or one of them if several names keep the pin; empty if it is no version. */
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
