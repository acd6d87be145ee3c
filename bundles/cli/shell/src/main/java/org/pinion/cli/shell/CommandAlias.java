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

import java.util.List;
import java.util.function.UnaryOperator;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;

/** Wraps one of Karaf's commands in a session. The wrapper calls the command that the session would have called, with its access control. */
record CommandAlias(String scoped, Function wrapper) implements Function {
    /** Replaces an earlier alias, because the command may have been registered again, and the session's scope may have changed. */
    static void install(CommandSession session, String scoped, UnaryOperator<Function> wrap) {

        // The shell looks this up for a name without a scope, as in a subshell.
        String unscoped = "*" + scoped.substring(scoped.indexOf(':'));
        for (String name : List.of(scoped, unscoped)) {
            if (session.get(name) instanceof CommandAlias old && old.scoped.equals(scoped)) {
                session.put(name, null);
            }
        }
        if (session.get(scoped) instanceof Function command) {
            CommandAlias alias = new CommandAlias(scoped, wrap.apply(command));
            if (command.equals(session.get(unscoped))) {
                session.put(unscoped, alias);
            }
            session.put(scoped, alias);
        }
    }

    @Override
    public @Nullable Object execute(CommandSession session, List<Object> arguments) throws Exception {
        return wrapper.execute(session, arguments);
    }
}
