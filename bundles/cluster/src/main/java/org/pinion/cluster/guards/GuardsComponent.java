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
package org.pinion.cluster.guards;

import java.time.Duration;
import java.util.List;
import java.util.stream.Collectors;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.guards.GuardStatus;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.GuardFiles;
import org.pinion.toolkit.internal.GuardMemory;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Registers the memory of the guards, the problem {@code guard-absent}, and the commands {@code guards} and {@code guards off}. */
@Component(
        name = "org.pinion.cluster.guards",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class GuardsComponent {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    /** Covers the replacement of a bundle. */
    private static final Duration PATIENCE = Duration.ofSeconds(10);

    private final Parts parts;
    private final UsedGuards guards;
    private final LastingProblem absent;

    /** Reads which guards were in use. */
    @Activate
    public GuardsComponent(BundleContext context, @Reference PeerFolder folder, @Reference Executors executors) {
        parts = new Parts(context);
        guards = new UsedGuards(new GuardFiles(folder), parts, executors);
        absent = new LastingProblem("guard-absent", PATIENCE, executors);
        parts.provide(GuardMemory.class, guards);
        parts.provide(ProblemSource.class, this::problems);
        parts.provide(EndpointProvider.class, this::endpoints);
    }

    private List<Problem> problems() {
        String text = guards.list().stream()
                .filter(guard -> guard.state().equals("absent"))
                .map(guard -> GuardMemory.describeAbsence(guard.name()))
                .collect(Collectors.joining("; "));
        return absent.look(text.isEmpty() ? null : text);
    }

    private List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<GuardsComponent>> declarations() {
        return List.of(
                Endpoint.get("GuardList", "/guards", "Lists what may refuse pins and reads on this peer")
                        .tag("guards")
                        .response(Documents.lines(GuardStatus.class))
                        .command(EndpointCommand.of("guards ls")
                                .alias("guards")
                                .example("{}", "shows whether a guard is absent")
                                .column("GUARD", "name")
                                .column("STATE", "state")
                                .column("ASPECTS", "aspects"))
                        .jsonOf((self, call) -> Cursor.of(self.guards.list())),
                Endpoint.post(
                                "GuardOff",
                                "/guards/{name}/off",
                                "Lets this peer work without an absent guard and its rules")
                        .tag("guards")
                        .permission(Permission.ADMIN)
                        .parameters(
                                Parameter.path("name", ApiSchema.STRING.with("format", "guard"), "The name of a guard"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("guards off", "name")
                                .example("{} denylist", "accepts pins and reads while the denylist's bundle is stopped")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.switchOff(call.text("name"))));
    }

    private CommandResult switchOff(String name) {
        guards.switchOff(name);
        String message = "the guard " + name + " is off: this peer ignores its rules until its bundle runs again";
        LOG.warn("{}", message);
        guards.save();
        return new CommandResult(message);
    }

    /** Enforcement points read the files once the service is gone, so those are written first. */
    @Deactivate
    void close() {
        try {
            guards.save();
        } catch (ClusterException e) {
            LOG.warn("{}", e.getMessage());
        } finally {
            parts.close();
        }
    }
}
