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
package org.pinion.consensus.raft.storage;

/** A kind of log entry that earlier releases cannot apply. */
public enum LogFeature {
    /** Entries of version 2. */
    RECORDS("records", "cluster records"),

    /** Entries of version 4. */
    PINS_IN_COMMITS("commit-pins", "commits with pins");

    private final String row;
    private final String subject;

    LogFeature(String row, String subject) {
        this.row = row;
        this.subject = subject;
    }

    /** The Raft metadata row that exists once the log has had such an entry. */
    public String row() {
        return row;
    }

    /** Its name in messages, in the plural. */
    public String subject() {
        return subject;
    }
}
