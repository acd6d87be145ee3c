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
package org.pinion.itests.bench;

import java.io.IOException;

/**
 * The resources that peers have used.
 *
 * @param cpuSeconds user and system time
 * @param readBytes read from files and sockets, including what the page cache served
 * @param writtenBytes written to disks
 * @param sentBytes sent on the cluster's network
 */
record Cost(double cpuSeconds, long readBytes, long writtenBytes, long sentBytes) {
    static final Cost NONE = new Cost(0, 0, 0, 0);

    /** What Linux has counted for a process, which excludes the bytes sent. */
    static Cost ofProcess(long pid) throws IOException {
        return new Cost(
                ProcessUse.cpuSeconds(pid),
                ProcessUse.ioBytes(pid, "rchar"),
                ProcessUse.ioBytes(pid, "write_bytes"),
                0);
    }

    Cost plus(Cost other) {
        return new Cost(
                cpuSeconds + other.cpuSeconds,
                readBytes + other.readBytes,
                writtenBytes + other.writtenBytes,
                sentBytes + other.sentBytes);
    }

    Cost since(Cost earlier) {
        return new Cost(
                cpuSeconds - earlier.cpuSeconds,
                readBytes - earlier.readBytes,
                writtenBytes - earlier.writtenBytes,
                sentBytes - earlier.sentBytes);
    }

    void print(Table table, String what) {
        table.row(what, "CPU s", cpuSeconds);
        table.row("    read", "MB", readBytes / 1e6);
        table.row("    written", "MB", writtenBytes / 1e6);
        table.row("    sent", "MB", sentBytes / 1e6);
    }
}
