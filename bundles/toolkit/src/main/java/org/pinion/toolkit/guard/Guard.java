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
package org.pinion.toolkit.guard;

import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import org.pinion.spi.Pin;
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.denylist.Denylist;

/**
 * A service that may refuse a pin or a read. The peer remembers that it is in use, and refuses everything that its aspects cover
 * while it is absent. Any thread; only the methods that say so may block.
 */
public interface Guard {
    /** What a guard decides. */
    enum Aspect {
        /** Which content is read, served, added and newly pinned: {@link Guard#denylist}. */
        CONTENT,
        /** How large an add or a new copy may be: {@link Guard#sizeLimit()}. */
        SIZE,
        /** How many bytes a user may publish under names: {@link Guard#allowance}. */
        ALLOWANCE;

        /** Its name in documents and file names. */
        public String text() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    /** Whether a guard has rules. */
    enum Use {
        /** It has some. */
        IN_USE,
        /** It has none, so nothing is refused after it stops. */
        UNUSED,
        /** It has not read them yet. If it was in use before, it counts as absent until it has. */
        UNKNOWN
    }

    /** A short name in lower case that is unique on a peer and never changes, such as {@code denylist}. */
    String name();

    /** The aspects whose methods it implements; at least one, and always the same. */
    Set<Aspect> aspects();

    /** Whether it has rules now. It may be called for each block. */
    Use use();

    /** Sets what the guard calls after {@link #use} has changed. Otherwise the peer notices that with its next health check. */
    default void listen(Runnable useChanged) {}

    /** The content that it blocks now. It is called for each block, and may wait as a {@link Denylist} may. */
    default Denylist denylist() {
        return Denylist.NONE;
    }

    /** The limit for content that is being added. */
    default SizeLimit sizeLimit() {
        return SizeLimit.NONE;
    }

    /** The limit for a pin that the IPFS node does not hold yet. May block on the disk. */
    default SizeLimit sizeLimit(Pin pin) {
        return sizeLimit();
    }

    /** A user's quota; empty if this guard does not limit the user's bytes. May block on the disk. */
    default Optional<ByteQuotas.Allowance> allowance(String user) {
        return Optional.empty();
    }
}
