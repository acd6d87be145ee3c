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

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.CommandSessionListener;
import org.apache.felix.service.command.Function;
import org.apache.karaf.features.Dependency;
import org.apache.karaf.features.Feature;
import org.apache.karaf.features.FeaturesService;
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;

/**
 * Makes {@code feature:uninstall} fail for a Pinion feature that other features need. Karaf's command reports success then and
 * leaves the feature installed. Any thread.
 *
 * <p>Karaf has no veto for its features service, so each session gets an alias that checks first and then calls the command
 * that the session would have called, with its access control.
 */
@Component(service = CommandSessionListener.class)
public final class FeatureUninstallGuard implements CommandSessionListener {
    private static final String NAME = "uninstall";
    private static final String SCOPED = "feature:" + NAME;

    /** What the shell looks up for a name without a scope, as in the subshell {@code feature}. */
    private static final String UNSCOPED = "*:" + NAME;

    private static final Set<String> OPTIONS_WITH_VALUE = Set.of("-g", "--region");

    private final FeaturesService features;

    /** Guards every session of this Karaf. */
    @Activate
    public FeatureUninstallGuard(@Reference FeaturesService features) {
        this.features = features;
    }

    @Override
    public void beforeExecute(CommandSession session, CharSequence line) {
        if (!line.toString().contains(NAME)) {
            return;
        }
        // The command may have been registered again, and the session's scope may have changed, since the last alias.
        for (String name : List.of(SCOPED, UNSCOPED)) {
            if (session.get(name) instanceof Alias) {
                session.put(name, null);
            }
        }
        if (session.get(SCOPED) instanceof Function command) {
            if (command.equals(session.get(UNSCOPED))) {
                session.put(UNSCOPED, new Alias(command));
            }
            session.put(SCOPED, new Alias(command));
        }
    }

    @Override
    public void afterExecute(CommandSession session, CharSequence line, Exception failure) {
        // The alias stays for background jobs and for functions that the line defined.
    }

    @Override
    public void afterExecute(CommandSession session, CharSequence line, @Nullable Object result) {
        // See above.
    }

    private FeatureDependents installed() throws Exception {
        Map<String, List<String>> dependencies = new HashMap<>();
        Set<String> requested = new HashSet<>();
        for (Feature feature : features.listInstalledFeatures()) {
            // A feature that is marked as a dependency is only one candidate for the resolver.
            dependencies.put(
                    feature.getName(),
                    feature.getDependencies().stream()
                            .filter(dependency -> !dependency.isDependency())
                            .map(Dependency::getName)
                            .toList());
            if (features.isRequired(feature)) {
                requested.add(feature.getName());
            }
        }
        return new FeatureDependents(dependencies, requested);
    }

    /** The operands of the command, without their versions. */
    private static List<Pattern> patterns(List<Object> arguments) {
        List<Pattern> patterns = new ArrayList<>();
        String previous = "";
        for (Object argument : arguments) {
            String word = String.valueOf(argument);
            if (word.equals("--help")) {
                return List.of();
            }
            if (!word.startsWith("-") && !OPTIONS_WITH_VALUE.contains(previous)) {
                patterns.add(Pattern.compile(word.split("/", 2)[0]));
            }
            previous = word;
        }
        return patterns;
    }

    private final class Alias implements Function {
        private final Function command;

        Alias(Function command) {
            this.command = command;
        }

        @Override
        public @Nullable Object execute(CommandSession session, List<Object> arguments) throws Exception {
            List<String> refusals = installed().refusals(patterns(arguments));
            if (!refusals.isEmpty()) {
                throw new IllegalStateException(String.join("\n", refusals)
                        + "\nNothing was uninstalled. To turn off an API, an informer or an observations component"
                        + " instead, remove its section: cluster:config-set SECTION null");
            }
            return command.execute(session, arguments);
        }
    }
}
