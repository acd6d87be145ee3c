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
package org.pinion.ipfsconnector.embedded.disks;

import java.util.List;
import java.util.Locale;
import java.util.function.BiFunction;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.disks.DiskStatus;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.DiskConfig;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.text.ReportTexts;

/** Lists and changes the disks of this peer. */
@Component(service = EndpointProvider.class, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class DiskEndpoints implements EndpointProvider {
    private final Parts parts;
    private final Part<Datastore> datastore;
    private final Part<DiskConfig> config;
    private final Part<IpfsRepo> repo;

    @Activate
    public DiskEndpoints(BundleContext context) {
        parts = new Parts(context);
        datastore = parts.of(Datastore.class);
        config = parts.of(DiskConfig.class);
        repo = parts.of(IpfsRepo.class);
    }

    @Deactivate
    void close() {
        parts.close();
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<DiskEndpoints>> declarations() {
        Parameter folder = Parameter.query(
                        "folder",
                        ApiSchema.STRING.with("format", "disk"),
                        "The absolute path of the disk's folder on the peer")
                .asRequired();
        return List.of(
                Endpoint.get("DiskList", "/disks", "Lists the disks on which this peer keeps blocks")
                        .response(Documents.array(DiskStatus.class))
                        .command(EndpointCommand.of("disks ls")
                                .example("{}", "shows the state and the free space of each disk")
                                .column("FOLDER", "folder")
                                .column("STATE", "state")
                                .column("USED", "used_bytes:size")
                                .column("FREE", "free_bytes:size")
                                .column("CAPACITY", "capacity_bytes:size")
                                .column("NOTE", "failure"))
                        .jsonOf((self, call) -> self.disks().disks().stream()
                                .map(DiskEndpoints::row)
                                .toList()),
                Endpoint.post("DiskAdd", "/disks", "Adds a disk to this peer, changes its capacity, or ends its drain")
                        .sensitive()
                        .parameters(
                                folder,
                                Parameter.query(
                                        "capacity",
                                        ApiSchema.STRING,
                                        "The most that blocks may take, such as 4TB; by default the whole file system"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("disks add", "folder")
                                .example("{} --capacity 4TB /mnt/a", "stores up to 4 TB in a folder that exists")
                                .describedAs(
                                        "The change is saved in service.json. The first one also lists the datastore's "
                                                + "own folder there; correct that item if you move the datastore. "
                                                + "That folder then keeps only the blocks for which no data disk has room, unless you add it too.")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.change(
                                call, (changes, path) -> changes.add(path, call.text("capacity")) + self.limitNote())),
                Endpoint.post("DiskDrain", "/disks/drain", "Moves the blocks of a disk to this peer's other disks")
                        .parameters(folder)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("disks drain", "folder")
                                .example("{} /mnt/a", "empties a disk before it is removed")
                                .describedAs(
                                        "Drain the datastore's own folder to keep only the index and the pin set in it.")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.change(call, DiskChanges::drain)),
                Endpoint.post(
                                "DiskRelease",
                                "/disks/release",
                                "Gives up the recovered blocks of this peer that no pin needs")
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("disks release")
                                .example("{}", "ends the problem disk-blocks-recovered")
                                .describedAs(
                                        "Restore all pins first. The next garbage collection deletes the other blocks, and unidentified bytes can go at once.")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.release()),
                Endpoint.delete("DiskRemove", "/disks", "Removes a drained or failed disk from this peer")
                        .parameters(
                                folder,
                                Parameter.query(
                                        "force",
                                        ApiSchema.BOOLEAN,
                                        "Gives up the blocks of a failed disk that are not repaired yet"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("disks rm", "folder")
                                .example("{} /mnt/a", "removes a disk after \"disks drain\"")
                                .shownAs("{message}"))
                        .jsonOf((self, call) ->
                                self.change(call, (changes, path) -> changes.remove(path, call.flag("force")))));
    }

    /** Serialized, because a change relies on the states that it has checked. */
    private synchronized CommandResult change(EndpointCall call, BiFunction<DiskChanges, String, String> action) {
        call.exchange().auditTarget(call.text("folder"));
        return new CommandResult(action.apply(new DiskChanges(disks(), config.get()), call.text("folder")));
    }

    private CommandResult release() {
        if (repo.get() instanceof NodeStorage node) {
            return new CommandResult(node.releaseRecovered());
        }
        throw new ClusterException(ErrorCode.NOT_SUPPORTED, "this peer does not run the embedded IPFS node");
    }

    /** Says why the disks will stay partly or wholly unused, if they will. */
    private String limitNote() {
        if (!(repo.now() instanceof NodeStorage node)) {
            return "\nOnly the embedded IPFS node stores blocks there, and this peer does not run it.";
        }
        long total = disks().disks().stream()
                .mapToLong(disk -> disk.usedBytes() + disk.freeBytes())
                .sum();
        return node.storageMaxBytes() >= total
                ? ""
                : "\nipfs_connector.embedded.storage_max limits this peer to "
                        + ReportTexts.size(node.storageMaxBytes()) + "; set it to auto to use the "
                        + ReportTexts.size(total) + " of its disks.";
    }

    private StoreDisks disks() {
        if (datastore.get() instanceof StoreDisks disks) {
            return disks;
        }
        throw new ClusterException(
                ErrorCode.NOT_SUPPORTED, "this peer's datastore has only its own folder; several disks need RocksDB");
    }

    private static DiskStatus row(StoreDisks.Disk disk) {
        return new DiskStatus(
                disk.folder().toString(),
                disk.state().name().toLowerCase(Locale.ROOT),
                disk.capacityBytes(),
                disk.usedBytes(),
                disk.freeBytes(),
                disk.failure());
    }
}
