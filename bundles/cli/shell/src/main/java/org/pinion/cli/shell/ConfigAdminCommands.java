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
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.CommandSessionListener;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.pinion.common.ConfigAdminEdits;

/** Makes Karaf's {@code config:*} commands fail with the reason when the peer refuses their change. Any thread. */
@Component(service = CommandSessionListener.class)
public final class ConfigAdminCommands implements CommandSessionListener {
    private static final List<String> VERBS =
            List.of("update", "delete", "property-set", "property-append", "property-delete");

    private final BundleContext context;

    /** Serves every session of this Karaf. */
    @Activate
    public ConfigAdminCommands(BundleContext context) {
        this.context = context;
    }

    @Override
    public void beforeExecute(CommandSession session, CharSequence line) {
        for (String verb : VERBS) {
            if (line.toString().contains(verb)) {
                CommandAlias.install(
                        session, "config:" + verb, command -> (caller, words) -> run(command, caller, words));
            }
        }
    }

    private @Nullable Object run(Function command, CommandSession session, List<Object> words) throws Exception {
        try (Services services = new BundleServices(context)) {
            ConfigAdminEdits edits = services.find(ConfigAdminEdits.class);
            if (edits == null) {
                return command.execute(session, words);
            }
            List<String> refusals = edits.refusalsOf(() -> command.execute(session, words));
            if (!refusals.isEmpty()) {
                throw ShellFailure.failed(String.join("\n", refusals) + "\nNothing was changed.");
            }
            return null;
        }
    }

    @Override
    public void afterExecute(CommandSession session, CharSequence line, Exception failure) {}

    @Override
    public void afterExecute(CommandSession session, CharSequence line, @Nullable Object result) {}
}
