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
package org.pinion.access.audit;

import java.util.Locale;
import java.util.Map;
import org.pinion.maintenance.common.Documents;

/**
 * What a search looks for. An empty text matches everything.
 *
 * @param user the user's name
 * @param action a part of the action, in any case
 * @param target a part of the target
 * @param result the result
 * @param sinceMillis the earliest time
 * @param untilMillis the latest time
 */
record AuditFilter(String user, String action, String target, String result, long sinceMillis, long untilMillis) {
    static AuditFilter of(Map<?, ?> document) {
        return new AuditFilter(
                Documents.textOrEmpty(document, "user"),
                Documents.textOrEmpty(document, "action"),
                Documents.textOrEmpty(document, "target"),
                Documents.textOrEmpty(document, "result"),
                Documents.number(document, "since"),
                Documents.number(document, "until"));
    }

    Map<String, Object> document() {
        return Map.of(
                "user",
                user,
                "action",
                action,
                "target",
                target,
                "result",
                result,
                "since",
                sinceMillis,
                "until",
                untilMillis);
    }

    boolean matches(AuditRow row) {
        return row.timeMillis() >= sinceMillis
                && row.timeMillis() <= untilMillis
                && (user.isEmpty() || user.equals(row.text("user")))
                && (result.isEmpty() || result.equals(AuditRow.result(row.status())))
                && row.text("target").contains(target)
                && row.text("action").toLowerCase(Locale.ROOT).contains(action.toLowerCase(Locale.ROOT));
    }
}
