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

import java.util.Optional;
import java.util.stream.Stream;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.access.Caller;
import org.pinion.toolkit.internal.VersionedName;

/**
 * The name of a pin, which may be any text. Two users who choose the same text have different names.
 *
 * @param user empty for the operator
 */
record PinName(String user, String text) {
    /** The caller's own name with that text. */
    static PinName of(Caller caller, String text) {
        return new PinName(caller.kind() == Caller.Kind.USER ? caller.user() : "", text);
    }

    /** The name of a history; empty if only the records of ends are left. */
    static Optional<PinName> of(VersionHistory history) {
        return Stream.concat(
                        history.allVersions().stream()
                                .map(version -> new PinName(
                                        version.owner(),
                                        version.policy().terms().name())),
                        history.attempts().stream()
                                .map(attempt -> new PinName(
                                        attempt.owner(),
                                        attempt.policy().terms().name())))
                .findFirst();
    }

    /** The name as the store has it. */
    String key() {
        return VersionedName.digest(user) + VersionedName.digest(text);
    }

    /** The name as messages show it. */
    String quoted() {
        return ContentReferences.quote(text);
    }
}
