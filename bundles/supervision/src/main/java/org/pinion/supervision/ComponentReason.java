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
package org.pinion.supervision;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.FileSystemException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.service.component.runtime.dto.ComponentConfigurationDTO;
import org.osgi.service.component.runtime.dto.ComponentDescriptionDTO;
import org.osgi.service.component.runtime.dto.ReferenceDTO;
import org.pinion.spi.ClusterException;
import org.pinion.spi.start.internal.PendingStart;

/** Why a component is not active, in one line. Pure. */
final class ComponentReason {
    private static final int MAX_CHARS = 300;
    private static final String CAUSED_BY = "Caused by: ";

    private ComponentReason() {}

    /** The reason of one configuration; empty when it is active. */
    static String of(ComponentConfigurationDTO configuration) {
        return switch (configuration.state) {
            case ComponentConfigurationDTO.ACTIVE -> "";
            case ComponentConfigurationDTO.SATISFIED -> "created on first use";
            case ComponentConfigurationDTO.UNSATISFIED_CONFIGURATION -> noSection(configuration.description);
            case ComponentConfigurationDTO.FAILED_ACTIVATION -> activationFailed(configuration.failure);
            default -> missing(configuration);
        };
    }

    /** The reason of a component whose background start has not succeeded. */
    static String of(PendingStart start) {
        return start.failure()
                .map(failure -> activationFailed(trace(failure)))
                .orElse("it is starting in the background");
    }

    private static String activationFailed(String trace) {
        return "activation failed: " + shortened(cause(trace));
    }

    /** A failure in the form in which the component runtime reports it. */
    static String trace(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString();
    }

    /** Nothing asks for a component. */
    static String noSection(ComponentDescriptionDTO description) {
        return "no configuration " + String.join(", ", description.configurationPid);
    }

    private static String missing(ComponentConfigurationDTO configuration) {
        Map<String, String> types = new HashMap<>();
        if (configuration.description.references != null) {
            for (ReferenceDTO reference : configuration.description.references) {
                types.put(reference.name, simple(reference.interfaceName));
            }
        }
        return "no "
                + Stream.of(configuration.unsatisfiedReferences)
                        .map(one -> types.getOrDefault(one.name, one.name)
                                + (one.target == null || one.target.isEmpty() ? "" : " " + one.target))
                        .distinct()
                        .collect(Collectors.joining(", no "));
    }

    private static String simple(String type) {
        return type.substring(type.lastIndexOf('.') + 1);
    }

    /**
     * The cause at the bottom of a stack trace, which names the thing, or the innermost error of the cluster that quotes it, because that
     * adds what to do. The exception's class is left out when there is a message.
     */
    static String cause(String trace) {
        List<String> chain = Stream.concat(
                        trace.lines().limit(1),
                        trace.lines()
                                .filter(line -> line.startsWith(CAUSED_BY))
                                .map(line -> line.substring(CAUSED_BY.length())))
                .toList();
        String bottom = chain.isEmpty() ? "" : message(chain.get(chain.size() - 1));
        return chain.stream()
                .filter(line -> line.startsWith(ClusterException.class.getName() + ": ") && line.contains(bottom))
                .reduce((outer, inner) -> inner)
                .map(ComponentReason::message)
                .orElse(bottom);
    }

    private static String message(String line) {
        String message = line.replaceFirst("^[\\w.$]+: ", "");
        return message.isBlank() ? line : message;
    }

    /** Why an installation failed. Karaf puts failed downloads into suppressed exceptions, and ends a chain of requirements with the unmet one. */
    static String ofInstallation(Throwable failure) {
        Throwable[] suppressed = failure.getSuppressed();
        String message = String.valueOf(failure.getMessage());
        int unmet = message.lastIndexOf("Unable to resolve ");
        if (unmet >= 0) {
            message = message.substring(unmet).replaceFirst("]+$", "");
        } else if (suppressed.length > 0) {
            message = suppressed[0].getMessage() + ": " + cause(trace(suppressed[0]));
        } else {
            message = failure instanceof FileSystemException ? failure.toString() : cause(trace(failure));
        }
        return shortened(withoutPasswords(message));
    }

    /** Removes the credentials from the URLs in a text. */
    static String withoutPasswords(String text) {
        return text.replaceAll("://[^/@\\s]+@", "://");
    }

    /** One line that fits a table. */
    static String shortened(String text) {
        String line = text.lines().map(String::strip).collect(Collectors.joining(" "));
        return line.length() <= MAX_CHARS ? line : line.substring(0, MAX_CHARS) + "…";
    }
}
