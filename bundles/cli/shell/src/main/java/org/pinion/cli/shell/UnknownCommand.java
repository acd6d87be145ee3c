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
import org.apache.felix.service.command.Function;
import org.apache.karaf.shell.support.CommandException;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.common.features.FeatureEndpoints;
import org.pinion.common.features.InstalledFeatures;

/** Runs in place of a command that the shell does not find, and names the feature that has it. */
final class UnknownCommand implements Function {
    /** The variable in which the shell looks for this function. */
    static final String VARIABLE = "default";

    @Override
    public Object execute(CommandSession session, List<Object> words) throws CommandException {
        String name = String.valueOf(words.get(0));
        requireFeature(name.replaceFirst("^cluster:", ""));
        throw failure("Command not found: " + name);
    }

    /** Fails if a command, given without its scope, belongs to a feature that is not installed. */
    static void requireFeature(String command) throws CommandException {
        String feature = FeatureEndpoints.ofCommand(command).orElse(null);
        if (feature != null && InstalledFeatures.lacks(UnknownCommand.class, feature)) {
            throw failure(FeatureCatalog.needs("cluster:" + command, feature));
        }
    }

    private static CommandException failure(String message) {
        return new CommandException(message, ShellFailure.usage(message));
    }
}
