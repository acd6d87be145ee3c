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
package org.pinion.api.restapi;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.toolkit.internal.VersionedName;

/**
 * The parameter {@code owner} of a list of pins.
 *
 * @param kind the kind of owner, as {@code pin owners} prints it
 * @param label the user or name; empty for all owners of the kind
 */
record OwnerFilter(String kind, String label) {
    private static final Pattern FORM = Pattern.compile("[a-z]+|(request|name|follow|version):(\\P{Cc}{1,512})");

    static OwnerFilter parse(String text) {
        Matcher form = FORM.matcher(text);
        if (!form.matches()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "parameter owner invalid: \"" + text
                            + "\" is not operator, another kind of owner, request:USER, version:NAME, name:NAME or follow:PATH");
        }
        return form.group(1) == null ? new OwnerFilter(text, "") : new OwnerFilter(form.group(1), form.group(2));
    }

    /** Whose pins to read. A pin does not name its users, so those of one user come from that user's own index. */
    Caller reader(Caller caller) {
        if (!caller.seesAllPins()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "the parameter owner needs the role manage or a token that sees all pins; omit it to list your own pins");
        }
        return isUser() ? Caller.user(label, Role.READ, caller.credential()) : caller;
    }

    /** Selects among the pins of the {@link #reader}. */
    Cursor<Pin> select(Cursor<Pin> pins) {
        if (kind.equals(VersionedName.PIN_VERSION) && !label.isEmpty()) {
            return pins.filter(pin -> VersionedName.isVersionOf(pin, label));
        }
        return isUser() ? pins : pins.filter(pin -> isAmong(OwnerMarks.of(pin)));
    }

    private boolean isUser() {
        return kind.equals(OwnerMarks.REQUEST) && !label.isEmpty();
    }

    private boolean isAmong(OwnerMarks marks) {
        return kind.equals("operator")
                ? marks.operators() != null
                : marks.listed().stream().anyMatch(this::matches);
    }

    private boolean matches(OwnerId owner) {
        return owner.kind().equals(kind) && (label.isEmpty() || label.equals(VersionedName.of(owner)));
    }
}
