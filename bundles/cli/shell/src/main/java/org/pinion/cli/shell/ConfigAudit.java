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
package org.pinion.cli.shell;

import java.io.IOException;
import java.util.regex.Pattern;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.config.internal.SettingsCatalog;

/** Records the shell's changes of the configuration in the audit log, without the values of secrets. */
final class ConfigAudit {
    private static final int OK = 200;

    /** Longer values, maps and URLs may hold credentials even if their setting is no secret. */
    private static final Pattern PLAIN_VALUE = Pattern.compile("[\\w.*-]{1,40}");

    interface Change<T> {
        T make() throws IOException;
    }

    private ConfigAudit() {}

    /** Makes a change and records it. The error is left out, because it may quote a value. */
    static <T> T recorded(ShellCall call, String action, String target, Change<T> change) throws IOException {
        int status = OK;
        try {
            return change.make();
        } catch (IOException | RuntimeException e) {
            status = ClusterException.of(e).code().httpStatus();
            throw e;
        } finally {
            AuditEntry entry =
                    call.user().auditEntry(action, target, status, status == OK ? "" : "the shell showed the reason");
            call.optionalService(AuditLog.class).ifPresent(log -> log.record(entry));
        }
    }

    /** The key, with the value only if the key is known to be no secret. */
    static String setting(ShellCall call, String key, String value) {
        boolean open = call.optionalService(SettingsCatalog.class).stream()
                .flatMap(catalog -> catalog.sections().stream().flatMap(section -> catalog.keys(section).stream()))
                .anyMatch(known -> known.key().equals(key) && !known.secret());
        boolean shown =
                value.equals("null") || (open && PLAIN_VALUE.matcher(value).matches());
        return key.split("[^\\w.-]", 2)[0] + (shown ? "=" + value : "");
    }
}
