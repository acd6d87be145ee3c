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
package org.pinion.spi.records;

/** Registered as a service, it is notified of changed records. Called on the consensus component's lane; must not block. */
@FunctionalInterface
public interface RecordListener {
    /** A record was written or deleted by any peer, and the change is readable. A listener that was absent has to scan. */
    void changed(String table, String key);

    /** The changes that follow come from a Raft snapshot, so they are in the order of their keys and not of their writes. */
    default void installingSnapshot() {}
}
