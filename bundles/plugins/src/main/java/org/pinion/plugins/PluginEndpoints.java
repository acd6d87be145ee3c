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
package org.pinion.plugins;

import java.io.IOException;
import java.util.List;
import java.util.stream.Stream;
import org.pinion.json.document.Documents;
import org.pinion.json.model.plugins.PluginStatus;
import org.pinion.json.model.plugins.RolloutProgress;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.job.internal.Dormant;

/** The routes of the commands {@code plugins} and {@code peers swap}, all of them for administrators. */
record PluginEndpoints(Dormant<PluginsModule> module) {
    private static final String TAG = "Plugins";
    private static final Parameter NAME =
            Parameter.path("name", ApiSchema.STRING.with("format", "plugin"), "The plugin's name");

    static List<Declaration<PluginEndpoints>> declarations() {
        return List.of(
                adding(),
                Endpoint.get("PluginList", "/plugins", "Lists the version and state of each plugin on each member")
                        .tag(TAG)
                        .response(Documents.lines(PluginStatus.class))
                        .command(EndpointCommand.of("plugins ls")
                                .example("{}", "shows where each plugin runs")
                                .column("PLUGIN", "name")
                                .column("PEER", "peername")
                                .column("VERSION", "version")
                                .column("STATE", "state")
                                .column("REASON", "reason"))
                        .jsonOf((self, call) ->
                                Cursor.of(self.module.get().reports().ofCluster())),
                rolling(
                                Endpoint.delete(
                                        "PluginRemove",
                                        "/plugins/{name}",
                                        "Uninstalls a plugin from the members, and unpins its files"),
                                EndpointCommand.of("plugins rm", "name")
                                        .example("{} greeter", "removes the plugin and the settings that came with it"))
                        .parameters(NAME)
                        .jsonOf(PluginEndpoints::remove),
                rolling(
                                Endpoint.post(
                                        "PluginRollback",
                                        "/plugins/{name}/rollback",
                                        "Installs the previous version of a plugin again"),
                                EndpointCommand.of("plugins rollback", "name")
                                        .example("{} greeter", "returns to the previous file, settings and tags"))
                        .parameters(NAME)
                        .jsonOf((self, call) -> self.follow(
                                call,
                                self.module
                                        .get()
                                        .changes()
                                        .rollBack(call.exchange().caller(), call.text("name")))),
                swapping());
    }

    private static Endpoint.Builder rolling(Endpoint.Builder endpoint, EndpointCommand command) {
        return endpoint.tag(TAG)
                .sensitive()
                .response(Documents.lines(RolloutProgress.class))
                .command(command.shownAs("{message}"));
    }

    private static Declaration<PluginEndpoints> adding() {
        return rolling(
                        Endpoint.post(
                                "PluginAdd", "/plugins", "Installs or updates a plugin on the members, one at a time"),
                        EndpointCommand.of("plugins add", "file")
                                .describedAs("""
                        Each member must become ready with the plugin active before the next one begins. If one fails, all return \
                        to the previous version. Only members with cluster.accept_plugins take part. An update keeps the \
                        settings and tags that it does not name.
                        """)
                                .example("{} greeter.jar", "installs the plugin greeter")
                                .example(
                                        "{} --tag region=eu --set api.greeter.salutation=Hallo greeter.jar",
                                        "runs it with a setting, on the peers with that tag"))
                .parameters(
                        Parameter.query(
                                        "file",
                                        ApiSchema.STRING.with("format", "upload"),
                                        "A bundle or a KAR of at most 64 MiB; the request has its name here, and its bytes as the body")
                                .asRequired(),
                        Parameter.query(
                                "name",
                                ApiSchema.STRING.with("format", "plugin"),
                                "The plugin's name; by default that of the file, without its version"),
                        Parameter.query(
                                "set",
                                ApiSchema.arrayOf(ApiSchema.STRING),
                                "A setting of the plugin as SECTION.KEY=VALUE; the value null drops it"),
                        Parameter.query(
                                        "set-secret",
                                        ApiSchema.arrayOf(ApiSchema.STRING),
                                        "The same for a key that the plugin's schema marks as secret; no log shows the value")
                                .asSecret(),
                        Parameter.query(
                                "tag",
                                ApiSchema.arrayOf(ApiSchema.STRING),
                                "Only the peers with this tag, given as KEY=VALUE"),
                        Parameter.query("all-peers", ApiSchema.BOOLEAN, "Drop the tags of the current version"))
                .request(new Payload("application/octet-stream", ApiSchema.BINARY))
                .jsonOf(PluginEndpoints::add);
    }

    private static Declaration<PluginEndpoints> swapping() {
        return rolling(
                        Endpoint.post(
                                "RollingSwap",
                                "/components/swap",
                                "Replaces a component on the members, one at a time"),
                        EndpointCommand.of("peers swap", "type", "implementation")
                                .describedAs("""
                        Each member must be ready again before the next one begins. If one fails, the others swap back. \
                        The consensus is swapped on all members together, which hold their writes for a few seconds, and \
                        is always saved.
                        """)
                                .example("{} --save pintracker map", "replaces the pin tracker on all members for good")
                                .example("{} consensus raft", "changes the running cluster from CRDT to Raft"))
                .parameters(
                        Parameter.query(
                                        "type",
                                        ApiSchema.STRING
                                                .with("enum", RollingSwap.TYPES)
                                                .with("format", "type"),
                                        "The component's type")
                                .asRequired(),
                        Parameter.query(
                                        "implementation",
                                        ApiSchema.STRING.with("format", "implementation"),
                                        "Its name, as cluster:components shows it in the shell")
                                .asRequired(),
                        Parameter.query(
                                "save",
                                ApiSchema.BOOLEAN,
                                "Write each member's running configuration to its service.json"),
                        Parameter.query(
                                "dry-run",
                                ApiSchema.BOOLEAN,
                                "Only check whether the members can swap their consensus"))
                .jsonOf(PluginEndpoints::swap);
    }

    private Cursor<RolloutProgress> add(EndpointCall call) throws IOException {
        String file = call.text("file");
        PluginChanges.Upload upload = new PluginChanges.Upload(
                call.text("name").isEmpty() ? PluginFile.defaultName(file) : call.text("name"),
                file,
                PluginSettings.parse(Stream.concat(call.texts("set").stream(), call.texts("set-secret").stream())
                        .toList()),
                call.texts("tag").isEmpty() && !call.flag("all-peers")
                        ? null
                        : PluginChanges.parseTags(call.texts("tag")));
        PluginsModule plugins = module.get();
        PluginRevision revision = plugins.changes()
                .add(
                        call.exchange().caller(),
                        upload,
                        call.exchange().body(),
                        () -> plugins.reports().hasFailed(upload.name()));
        if (revision.isFinished()) {
            call.exchange().auditTarget(revision.label());
            return Cursor.of(List.of(
                    new RolloutProgress(revision.label() + " is rolled out already; nothing has changed", true)));
        }
        return follow(call, revision);
    }

    private Cursor<RolloutProgress> remove(EndpointCall call) {
        String name = call.text("name");
        PluginsModule plugins = module.get();
        return follow(
                call,
                plugins.changes()
                        .remove(
                                call.exchange().caller(),
                                name,
                                () -> plugins.reports().ofCluster().stream()
                                        .anyMatch(one -> one.name().equals(name))));
    }

    private Cursor<RolloutProgress> follow(EndpointCall call, PluginRevision revision) {
        PluginRelease release = revision.release();
        call.exchange().auditTarget(release == null ? revision.name() : revision.label() + " " + release.cid());
        return new RolloutWatch(module.get().services(), revision);
    }

    private Cursor<RolloutProgress> swap(EndpointCall call) {
        Caller caller = call.exchange().caller();
        RollingSwap.Swap swap =
                new RollingSwap.Swap(call.text("type"), call.text("implementation"), call.flag("save"), caller.user());
        call.exchange().auditTarget(swap.type() + "=" + swap.implementation());
        if (swap.type().equals("consensus")) {
            return module.get().swaps().swapConsensus(swap.implementation(), call.flag("dry-run"));
        }
        if (call.flag("dry-run")) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "--dry-run is only for the consensus; a swap of the " + swap.type()
                            + " that fails is undone by itself");
        }
        return Cursor.of(module.get().swaps().run(caller, swap));
    }
}
