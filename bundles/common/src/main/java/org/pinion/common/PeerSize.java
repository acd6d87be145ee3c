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
package org.pinion.common;

import java.util.Locale;
import java.util.StringJoiner;

/**
 * The sizes of a peer's pools and caches. The launcher ({@code sizing.sh}) derives them from the cores and the memory that the peer
 * may use, and passes each as a system property such as {@code pinion.size.event_loops}. Without the launcher they suit two cores and
 * 768 MiB. Thread-safe.
 */
public enum PeerSize {
    /** The most that the datastore's block cache takes by default, in MiB. */
    STORE_CACHE_MIB(32),
    /** The datastore's concurrent flushes and compactions. */
    STORE_JOBS(2),
    /** The event loops of each libp2p host. */
    EVENT_LOOPS(1),
    /** The selectors of each HTTP listener. */
    HTTP_SELECTORS(1),
    /** The threads that accept pin requests. It also limits the threads that send the responses of one CRDT commit. */
    PIN_THREADS(1),
    /** The threads that hash the blocks of adds. With 1, each add hashes on its own thread. */
    HASH_THREADS(1),
    /** The threads that read, verify and store blocks for Bitswap. */
    BITSWAP_WORKERS(4),
    /** The budget for the buffers of all transfers, in MiB. */
    TRANSFER_MIB(128),
    /** The connections of each HTTP API, beyond which it closes the least active ones. */
    HTTP_CONNECTIONS(2048);

    private static final String PREFIX = "pinion.size.";

    private final int fallback;

    PeerSize(int fallback) {
        this.fallback = fallback;
    }

    /** Returns the size, which is at least 1. */
    public int value() {
        return Math.max(1, Integer.getInteger(PREFIX + key(), fallback));
    }

    /** Returns the machine and all sizes as one line for the log. */
    public static String describe() {
        StringJoiner line = new StringJoiner(", ").add(System.getProperty(PREFIX + "summary", "a small machine"));
        for (PeerSize size : values()) {
            line.add(size.key() + "=" + size.value());
        }
        return line.toString();
    }

    private String key() {
        return name().toLowerCase(Locale.ROOT);
    }
}
