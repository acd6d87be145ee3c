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

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.CommandSessionListener;
import org.apache.felix.service.command.Function;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.cli.shell.transport.ShellUser;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * Records Karaf's own commands that change the peer in the audit log. Karaf reports only whole lines, so each such command in
 * a line gets the result of the line. For a remote user it also records the names of all commands. Any thread.
 */
@Component(service = CommandSessionListener.class)
public final class KarafCommandAudit implements CommandSessionListener {
    private static final int OK = 200;
    private static final int ACCEPTED = 202;

    /** The changing commands by scope. Without a scope, the shell finds them by their name alone. */
    private static final Map<String, Set<String>> CHANGES = Map.of(
            "bundle", Set.of("install", "uninstall", "start", "stop", "restart", "update", "refresh", "watch"),
            "feature",
                    Set.of(
                            "install",
                            "uninstall",
                            "start",
                            "stop",
                            "refresh",
                            "repo-add",
                            "repo-remove",
                            "repo-refresh"),
            "kar", Set.of("install", "uninstall"),
            "scr", Set.of("enable", "disable"),
            "config", Set.of("update", "delete", "install", "property-set", "property-append", "property-delete"),
            "log", Set.of("set", "clear"),
            "system", Set.of("shutdown", "start-level"));

    /** Outside the subshell of their scope, these names mean the shell's own commands, which change nothing. */
    private static final Map<String, String> SHADOWED = Map.of("clear", "log:", "watch", "bundle:");

    private static final Pattern QUOTED = Pattern.compile("\"[^\"]*\"|'[^']*'");

    private final Parts parts;
    private final Part<AuditLog> audit;

    /** Observes every session of this Karaf. */
    @Activate
    public KarafCommandAudit(BundleContext context) {
        parts = new Parts(context);
        audit = parts.of(AuditLog.class);
    }

    @Deactivate
    void close() {
        parts.close();
    }

    /** Stopping the log's own bundle or the peer can only be recorded beforehand. */
    @Override
    public void beforeExecute(CommandSession session, CharSequence line) {
        ShellUser user = ShellUser.of(session.get(ShellUser.VARIABLE));
        AuditLog log = audit.now();
        // Karaf sets this variable while it runs shell.init.script, which is not the user's input.
        boolean initializing = session.get("script") instanceof Path;
        if (log != null && !initializing && !user.equals(ShellUser.LOCAL)) {
            String names = commandNames(session, line.toString());
            if (!names.isEmpty()) {
                log.record(user.auditEntry("Command", names, ACCEPTED, ""));
            }
        }
        record(session, line, ACCEPTED, KarafCommandAudit::mayStopTheLog);
    }

    @Override
    public void afterExecute(CommandSession session, CharSequence line, Exception failure) {
        record(session, line, ErrorCode.INTERNAL.httpStatus(), entry -> !mayStopTheLog(entry));
    }

    @Override
    public void afterExecute(CommandSession session, CharSequence line, @Nullable Object result) {
        record(session, line, OK, entry -> !mayStopTheLog(entry));
    }

    /** Arguments and unknown words are left out, because they may be secrets. */
    private static String commandNames(CommandSession session, String line) {
        return Stream.of(statements(line))
                .map(statement -> statement.strip().split("\\s+", 2)[0])
                .filter(name -> name.matches("[\\w:*-]+"))
                .filter(name -> session.get(name.contains(":") ? name : "*:" + name) instanceof Function)
                .distinct()
                .collect(Collectors.joining(" "));
    }

    private static String[] statements(String line) {
        return QUOTED.matcher(line).replaceAll("...").split("[;|&\\n{}()]", -1);
    }

    private static boolean mayStopTheLog(AuditEntry entry) {
        return entry.action().endsWith("shutdown")
                || (entry.target().contains("audit") && entry.action().matches(".*(stop|uninstall|disable)"));
    }

    private void record(CommandSession session, CharSequence line, int status, Predicate<AuditEntry> wanted) {
        AuditLog log = audit.now();
        if (log != null) {
            entries(ShellUser.of(session.get(ShellUser.VARIABLE)), line.toString(), status).stream()
                    .filter(wanted)
                    .filter(entry ->
                            String.valueOf(session.get("SCOPE")).startsWith(SHADOWED.getOrDefault(entry.action(), "")))
                    .forEach(log::record);
        }
    }

    /** The arguments of {@code config:*} and quoted ones are left out, because they may be secrets. */
    static List<AuditEntry> entries(ShellUser user, String line, int status) {
        List<AuditEntry> entries = new ArrayList<>();
        for (String statement : statements(line)) {
            String[] words = statement.strip().split("\\s+", 2);
            String[] name = words[0].split(":", 2);
            String arguments = words.length > 1 ? words[1] : "";
            boolean changes = name.length == 2
                    ? CHANGES.getOrDefault(name[0], Set.of()).contains(name[1])
                    : CHANGES.values().stream().anyMatch(names -> names.contains(name[0]));
            if (changes && !arguments.contains("--help")) {
                boolean secret = name[0].equals("config") || name[0].startsWith("property-");
                entries.add(user.auditEntry(
                        words[0], secret ? "" : arguments, status, status < 400 ? "" : "the shell showed the reason"));
            }
        }
        return entries;
    }
}
