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
import org.jspecify.annotations.Nullable;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.config.check.UnauthenticatedListeners.Finding;
import org.pinion.config.live.RunningConfig;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.LiveConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.LastingProblem;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;

/** Reports the {@link org.pinion.config.check.UnauthenticatedListeners} of the running configuration as a health problem. Any thread. */
@Component(service = ProblemSource.class)
public final class ListenerProblems implements ProblemSource {
    private static final String CODE = "unauthenticated-listener";

    private final LiveConfig config;
    private final LastingProblem problem;

    @Reference(cardinality = ReferenceCardinality.OPTIONAL, policy = ReferencePolicy.DYNAMIC)
    volatile @Nullable ApiAuthentication authentication;

    /** Creates a source that reports on the given running configuration. */
    @Activate
    public ListenerProblems(@Reference LiveConfig config, @Reference Executors executors) {
        this.config = config;
        this.problem = new LastingProblem(CODE, Duration.ZERO, executors);
    }

    @Override
    public List<Problem> problems() {
        ApiAuthentication state = authentication;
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
