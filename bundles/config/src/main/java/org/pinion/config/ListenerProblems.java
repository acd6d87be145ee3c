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
package org.pinion.config;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.config.check.UnauthenticatedListeners.Finding;
import org.pinion.config.live.RunningConfig;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** Reports the {@link org.pinion.config.check.UnauthenticatedListeners} of the running configuration as a health problem. Any thread. */
@Component(service = ProblemSource.class)
public final class ListenerProblems implements ProblemSource {
    private static final String CODE = "unauthenticated-listener";

    private final LiveConfig config;
    private final LastingProblem problem;
    private final Parts parts;
    private final Part<ApiAuthentication> authentication;

    /** Creates a source that reports on the given running configuration. */
    @Activate
    public ListenerProblems(BundleContext context, @Reference LiveConfig config, @Reference Executors executors) {
        this.config = config;
        this.problem = new LastingProblem(CODE, Duration.ZERO, executors);
        parts = new Parts(context);
        authentication = parts.of(ApiAuthentication.class);
    }

    @Deactivate
    void close() {
        parts.close();
    }

    @Override
    public List<Problem> problems() {
        ApiAuthentication state = authentication.now();
        boolean hasUsers = state != null && state.isInUse();
        List<Finding> open = config instanceof RunningConfig running ? running.unauthenticated(hasUsers) : List.of();
        // Pings carry 512 characters of a problem's text, so the remedy for each section is left to config check.
        return problem.look(
                open.isEmpty()
                        ? null
                        : "writes need no authentication on "
                                + open.stream().map(Finding::place).collect(Collectors.joining(" and "))
                                + "; ipfs-cluster-service config check says how to protect each");
    }
}
