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
package org.pinion.names.publisher;

import java.time.Duration;
import java.time.InstantSource;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.publisher.api.FollowEndpoints;
import org.pinion.names.publisher.api.NameEndpoints;
import org.pinion.names.publisher.api.NameKeyEndpoints;
import org.pinion.names.publisher.api.NameRequests;
import org.pinion.names.publisher.api.NameUploadEndpoint;
import org.pinion.names.publisher.following.NameFollower;
import org.pinion.names.publisher.keys.PublishingPeers;
import org.pinion.names.publisher.keys.RecordSigner;
import org.pinion.names.publisher.keys.SealingSecrets;
import org.pinion.names.publisher.pins.VersionPins;
import org.pinion.names.publisher.pins.VersionSource;
import org.pinion.names.publisher.publishing.NamePublisher;
import org.pinion.names.publisher.publishing.Republisher;
import org.pinion.names.publisher.publishing.ReservedBytes;
import org.pinion.names.publisher.settings.NameSettings;
import org.pinion.names.publisher.store.NameLookup;
import org.pinion.names.publisher.store.NameStore;
import org.pinion.names.publisher.store.VersionHistory;
import org.pinion.names.publisher.store.VersionIndex;
import org.pinion.spi.ClusterException;
import org.pinion.spi.cluster.PinClaims;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.names.ClusterNames;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.names.VersionOwners;
import org.pinion.spi.names.VersionReservations;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.start.PendingStart;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Assembles the bundle, keeps its copy of the records current, and registers its services. */
@Component(
        name = NameSettings.PID,
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class NamesComponent {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final Duration RELOAD_RETRY = Duration.ofSeconds(5);

    private final BundleContext context;
    private final Parts parts;
    private final Part<ClusterRecords> records;
    private final NameLookup lookup;
    private final NameStore store;
    private final NameFollower follower;
    private final NameUpkeep upkeep;
    private final Lane loader;
    private final Executors executors;
    private final InstantSource clock;
    private final List<ServiceRegistration<?>> registrations = new CopyOnWriteArrayList<>();
    private volatile NameSettings settings;
    private volatile boolean isLoaded;

    /** Starts with its section of service.json. The services that it uses need not be available yet. */
    @Activate
    public NamesComponent(
            BundleContext context,
            Map<String, Object> section,
            @Reference Secrets peerSecrets,
            @Reference PeerFolder folder,
            @Reference EventLog events,
            @Reference Executors executors) {
        this.context = context;
        this.executors = executors;
        settings = NameSettings.of(section);
        parts = new Parts(context);
        records = parts.of(ClusterRecords.class);
        loader = executors.lane("names.records", 16);
        clock = executors.clock();
        PeerId self = peerSecrets.peerId();
        lookup = new NameLookup();
        store = new NameStore(records, this::storeChanged);
        String configured =
                peerSecrets.value(NameSettings.PID, "secret").orElse("").replace("\"", "");
        SealingSecrets secrets = new SealingSecrets(folder.own().resolve("name-secrets"), configured);
        PublishingPeers peers = new PublishingPeers(self, secrets, parts, executors);
        RecordSigner signer = new RecordSigner(
                store,
                secrets,
                peers,
                parts.of(PeerQueries.class),
                () -> clock.instant().plus(settings.lifetime()));
        VersionPins pins = new VersionPins(parts);
        NamePublisher publisher = new NamePublisher(self, store, secrets, peers, signer, executors, events);
        Republisher republisher = new Republisher(store, publisher, signer, peers, parts, executors);
        follower = new NameFollower(self, store, pins, parts, executors, events);
        upkeep = new NameUpkeep(
                new NameServices(store, secrets, peers, signer, pins, republisher, follower),
                executors,
                () -> settings);
        NameRequests requests = new NameRequests(self, this::loadedStore, () -> settings, parts);
        List<EndpointProvider> endpoints = List.of(
                new NameEndpoints(requests, publisher, pins, parts, executors),
                new NameUploadEndpoint(requests, parts, executors),
                new NameKeyEndpoints(requests, publisher, parts),
                new FollowEndpoints(requests, follower, clock));

        register(RecordListener.class, this::recordChanged);

        register(ProblemSource.class, upkeep);
        register(QueryHandler.class, signer.handler());
        peers.handlers().forEach(handler -> register(QueryHandler.class, handler));
        endpoints.forEach(provider -> register(EndpointProvider.class, provider));
        records.listen(() -> loader.executeAlways(this::loadAll));
        Part<Datastore> datastore = parts.of(Datastore.class);
        datastore.listen(() -> {
            if (datastore.now() != null) {
                loadSoon();
            }
        });
        loadSoon();
    }

    /** A peer that is starting does not become ready before this attempt to read its names has ended. */
    private void loadSoon() {
        new PendingStart(NameSettings.PID).during(context, loader, this::loadAll);
    }

    private <T> void register(Class<T> type, T service) {
        registrations.add(context.registerService(type, service, null));
    }

    /** An empty store must not be taken for a cluster without names. */
    private NameStore loadedStore() {
        if (!isLoaded) {
            records.get();
            store.reload();
        }
        return store;
    }

    private void recordChanged(String table, String key) {
        if (table.equals(NameStore.TABLE) && store.markChanged(key)) {
            loader.executeAlways(this::loadChanged);
        }
    }

    private void loadChanged() {
        if (isLoaded) {
            load(store::reloadChanged);
        } else {
            loadAll();
        }
    }

    private void loadAll() {
        load(() -> {
            store.reloadChanged();
            store.reload();
        });
    }

    /** The lookups are offered only after the first load, so that callers can tell "not yet" from "no such name". */
    private void load(Runnable read) {
        if (records.now() == null) {
            return;
        }
        try {
            read.run();
        } catch (ClusterException e) {
            LOG.warn("cannot read the records of names, which is retried: {}", e.getMessage());
            loader.schedule(RELOAD_RETRY, this::loadAll);
            return;
        }
        if (!isLoaded) {
            isLoaded = true;
            // The follows come first and go last: an unlisted version counts as ended,
            // so its listed successor must be visible.
            register(OwnerSource.class, new VersionSource(VersionIndex.FOLLOW, store, lookup, executors::nanoTime));
            register(OwnerSource.class, new VersionSource(VersionIndex.NAME, store, lookup, executors::nanoTime));
            register(PinClaims.class, lookup);
            register(VersionOwners.class, lookup);
            register(VersionReservations.class, new ReservedBytes(store, parts, clock));
            register(LocalNames.class, lookup);
            register(ClusterNames.class, lookup);
        }
    }

    private void storeChanged(Collection<VersionHistory> histories) {
        lookup.update(histories);
        if (!histories.isEmpty()) {
            upkeep.wake();
        }
    }

    @Modified
    void modified(Map<String, Object> section) {
        settings = NameSettings.of(section);
    }

    @Deactivate
    void close() {
        loader.close();
        Collections.reverse(registrations);
        registrations.forEach(ServiceRegistration::unregister);
        parts.close();
        upkeep.close();
        follower.close();
    }
}
