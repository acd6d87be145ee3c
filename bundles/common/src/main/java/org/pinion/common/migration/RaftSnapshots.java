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
package org.pinion.common.migration;

import java.io.IOException;
import java.io.InputStream;

/** Reads past what earlier releases have appended to Raft's snapshot files. */
public final class RaftSnapshots {
    /** It told the members of 0.4.0 that all of them can apply commits with pins. */
    private static final int COMMITS_MARK = 4;

    private RaftSnapshots() {}

    /** Reads what follows the end marker of the records, and returns whether the file ends there. */
    public static boolean endsAfterRecords(InputStream rest) throws IOException {
        int next = rest.read();
        return (next == COMMITS_MARK ? rest.read() : next) < 0;
    }
}
