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
package org.pinion.cli.shell.transport;

import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;

/**
 * The user of a shell session, as endpoints and the audit log see them.
 *
 * @param remote the client's IP address, or {@code local}
 * @param api {@code shell} or {@code ssh}
 */
public record ShellUser(Caller caller, String remote, String api) {
    /** The owner of the peer's folder. */
    public static final ShellUser LOCAL = new ShellUser(Caller.operator("", "shell"), "local", "shell");

    /** The session variable that holds the user. */
    public static final String VARIABLE = ".pinion.user";

    /** The user in a value of {@link #VARIABLE}. Karaf's own consoles do not set it. */
    public static ShellUser of(@Nullable Object variable) {
        return variable instanceof ShellUser user ? user : LOCAL;
    }

    /** An entry for something that this user did. */
    public AuditEntry auditEntry(String action, String target, int status, String message) {
        return new AuditEntry(caller, remote, api, action, target, status, message);
    }
}
