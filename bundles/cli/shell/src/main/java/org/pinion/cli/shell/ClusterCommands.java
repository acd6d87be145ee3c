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

import org.apache.felix.service.command.CommandSession;
import org.apache.felix.service.command.CommandSessionListener;
import org.apache.karaf.shell.api.console.Command;
import org.apache.karaf.shell.api.console.Registry;
import org.apache.karaf.shell.api.console.SessionFactory;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.osgi.service.component.annotations.ReferencePolicyOption;
import org.pinion.cli.shell.transport.InProcessTransport;
import org.pinion.client.catalogue.ContributedCommand;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.endpoint.internal.EndpointRegistry;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** Puts the {@code cluster:*} commands and {@code grep} into the shell, and follows the commands that bundles contribute. */
@Component(
        service = {ClusterCommands.class, CommandSessionListener.class},
        immediate = true)
public final class ClusterCommands implements CommandSessionListener {
    /** Each of the eight shells can run a pipeline, whose commands need a thread for the handler and one for an upload. */
    private static final int MAX_THREADS = 64;

    private final Registry registry;
    private final Parts parts;
    private final Workers workers;
    private final BundleContext context;
    private final Executors executors;
    private final Part<EndpointRegistry> endpoints;
    private final Command grep = new GrepCommand();
    private @Nullable CommandTable table;
    private @Nullable EndpointRegistry bound;
    private boolean closed;

    /** Registers the commands only if Karaf has a console; otherwise the first session does. */
    @Activate
    public ClusterCommands(@Reference SessionFactory sessions, @Reference Executors executors, BundleContext context) {
        this.registry = sessions.getRegistry();
        this.parts = new Parts(context);
        this.workers = executors.workers("cli.shell.requests", MAX_THREADS, MAX_THREADS);
        this.context = context;
        this.executors = executors;
        this.endpoints = parts.of(EndpointRegistry.class);
        if (!"false".equals(context.getProperty("karaf.startLocalConsole"))) {
            register();
        }
    }

    /** Registers the commands, unless that has happened. Each run looks up the services that it needs. */
    synchronized void register() {
        if (table != null || closed) {
            return;
        }
        table = new CommandTable(
                registry,
                new CommandContext(
                        () -> new BundleServices(context),
                        () -> new InProcessTransport(endpoints, parts.of(AuditLog.class), workers),
                        executors.clock()));
        registry.register(grep);
        if (bound != null) {
            endpointsChanged(bound);
        }
    }

    /** Covers the sessions that do not come through the {@link ShellSocket}, such as those of a stock Karaf. */
    @Override
    public void beforeExecute(CommandSession session, CharSequence line) {
        register();
    }

    @Override
    public void afterExecute(CommandSession session, CharSequence line, Exception failure) {}

    @Override
    public void afterExecute(CommandSession session, CharSequence line, @Nullable Object result) {}

    /** The registry modifies its service properties after every change of its endpoints. */
    @Reference(
            cardinality = ReferenceCardinality.OPTIONAL,
            policy = ReferencePolicy.DYNAMIC,
            policyOption = ReferencePolicyOption.GREEDY,
            updated = "endpointsChanged",
            unbind = "endpointsGone")
    synchronized void endpointsChanged(EndpointRegistry changed) {
        bound = changed;
        if (table == null) {
            return;
        }
        table.update(changed.endpoints().stream()
                .flatMap(endpoint -> ContributedCommand.of(endpoint).stream())
                .toList());
    }

    /** Contributed commands stay while the registry is being replaced, so that they report what is missing. */
    synchronized void endpointsGone(EndpointRegistry gone) {
        if (gone.equals(bound)) {
            bound = null;
        }
    }

    /** Takes the commands out of the shell, and ends their requests. */
    @Deactivate
    public void close() {
        synchronized (this) {
            closed = true;
            if (table != null) {
                table.close();
                registry.unregister(grep);
            }
        }
        parts.close();
        workers.close();
    }
}
