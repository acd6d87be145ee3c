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
package org.pinion.names.pins;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.toolkit.internal.OperatorPins;
import org.pinion.toolkit.internal.UserPins;

/** The pins that have a name without being its versions: a user's requests, or the operator's own pins. Any thread; blocks. */
final class PlainPins {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_PINS = 10_000;

    private final Part<PinIndexes> indexes;
    private final Part<Pinset> pinset;
    private final Part<OperatorPins> operators;
    private final Part<UserPins> users;

    PlainPins(Parts parts) {
        indexes = parts.of(PinIndexes.class);
        pinset = parts.of(Pinset.class);
        operators = parts.of(OperatorPins.class);
        users = parts.of(UserPins.class);
    }

    /** The pins of the name's own user, newest first. */
    List<Pin> named(PinName name) {
        List<Pin> found = name.user().isEmpty()
                ? ofOperator(name.text())
                : users.get().named(name.user(), name.text()).take(MAX_PINS);
        return found.stream()
                .sorted(Comparator.comparing(PlainPins::created).reversed())
                .toList();
    }

    /** The index also finds a pin by another owner's name, so the stored pin decides. */
    private List<Pin> ofOperator(String name) {
        return indexes.get().named(name).map(Pin::cid).take(MAX_PINS).stream()
                .flatMap(cid -> pinset.get().get(cid).stream())
                .flatMap(pin -> Stream.ofNullable(OwnerMarks.of(pin).operators()))
                .filter(own -> own.options().name().equals(name))
                .toList();
    }

    static Instant created(Pin pin) {
        return Objects.requireNonNullElse(pin.timestamp(), Instant.EPOCH);
    }

    /** Ends the claim of the name's user on a CID if it has that name, and nobody else's. */
    void release(PinName name, Cid cid) {
        if (name.user().isEmpty()) {
            Waits.await(operators.get().release(cid, name.text()), TIMEOUT, "releasing " + cid);
        } else {
            users.get().release(name.user(), cid, name.text());
        }
    }

    /** Pins what has been a version. Only the operator's pins can have placement rules. */
    void adopt(String user, Pin pin) {
        if (user.isEmpty() || VersionTerms.hasRules(pin.options())) {
            Waits.await(pinset.get().pin(pin), TIMEOUT, "pinning " + pin.cid());
        } else {
            users.get().adopt(user, pin);
        }
    }

    /** See {@link UserPins#checkOneMore}. */
    void checkOneMore(String user) {
        if (!user.isEmpty()) {
            users.get().checkOneMore(user);
        }
    }
}
