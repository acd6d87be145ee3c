package ${package};

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.ReplicaCheck;

/**
 * Pins what comes, a few at a time; what failed waits for {@code recover}. It keeps in memory how each pin went. Runs while
 * service.json has a section pin_tracker.${name}.
 */
@Component(
        name = "org.pinion.pintracker.${name}",
        service = PinTracker.class,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ${className}Tracker implements PinTracker {
    private static final int AT_ONCE = 4;
    private static final int MAX_WAITING = 1_000_000;

    /** A pin and how it is doing. */
    private record Tracked(Pin pin, PinInfo info) {}

    private final Map<Cid, Tracked> pins = new ConcurrentSkipListMap<>();
    /** Pins of other peers that are still pinned here; {@code recoverAll} looks at them again. */
    private final Set<Cid> retained = ConcurrentHashMap.newKeySet();

    private final AtomicLong waiting = new AtomicLong();
    private final PeerId self;
    private final Workers workers;
    private final Executors executors;
    private final Parts parts;

    /** Another connector may take its place at any time: asked for anew for each operation. */
    private final Part<IpfsConnector> ipfs;

    private final Part<ReplicaCheck> replicas;

    /** Tracks nothing yet: the peer hands over every pin of the pin set. */
    @Activate
    public ${className}Tracker(BundleContext context, @Reference Secrets secrets, @Reference Executors executors) {
        parts = new Parts(context);
        ipfs = parts.of(IpfsConnector.class);
        replicas = parts.of(ReplicaCheck.class);
        self = secrets.peerId();
        this.executors = executors;
        workers = executors.workers("pintracker.${name}", AT_ONCE, MAX_WAITING);
    }

    /** Ends what runs. */
    @Deactivate
    public void close() {
        parts.close();
        workers.close();
    }

    @Override
    public void track(Pin pin) {
        if (pin.isRemote(self)) {
            work(pin, TrackerStatus.REMOTE, TrackerStatus.REMOTE, node -> release(node, pin));
        } else {
            work(pin, TrackerStatus.PIN_QUEUED, TrackerStatus.PINNED, node -> node.pin(pin));
        }
    }

    @Override
    public void untrack(Pin pin) {
        work(pin, TrackerStatus.UNPIN_QUEUED, TrackerStatus.UNPINNED, node -> node.unpin(pin.cid()));
    }

    /** Unpins a pin of other peers, but only when they have it: this copy may be the last one. */
    private CompletableFuture<Void> release(IpfsConnector node, Pin pin) {
        retained.remove(pin.cid());
        if (node.pinStatus(pin).join() == IpfsPinStatus.UNPINNED) {
            return CompletableFuture.completedFuture(null);
        }
        retained.add(pin.cid());
        boolean replicated = replicas.get().isReplicated(pin).toCompletableFuture().join();
        Tracked latest = pins.get(pin.cid());
        return replicated && latest != null && latest.pin().equals(pin)
                ? node.unpin(pin.cid()).thenRun(() -> retained.remove(pin.cid()))
                : CompletableFuture.completedFuture(null);
    }

    private void work(
            Pin pin, TrackerStatus before, TrackerStatus after, Function<IpfsConnector, CompletableFuture<Void>> task) {
        note(pin, before, "");
        waiting.incrementAndGet();
        workers.call("too many pins wait", () -> task.apply(ipfs.get()).join())
                .whenComplete((nothing, failure) -> {
                    waiting.decrementAndGet();
                    if (failure == null) {
                        note(pin, after, "");
                    } else {
                        boolean unpins = before == TrackerStatus.UNPIN_QUEUED;
                        TrackerStatus error = unpins ? TrackerStatus.UNPIN_ERROR : TrackerStatus.PIN_ERROR;
                        note(pin, error, ClusterException.of(failure).getMessage());
                    }
                });
    }

    private void note(Pin pin, TrackerStatus status, String error) {
        if (status == TrackerStatus.UNPINNED) {
            pins.remove(pin.cid());
        } else {
            pins.put(pin.cid(), new Tracked(pin, PinInfo.of(pin, self, status(status, error))));
        }
    }

    private PeerPinStatus status(TrackerStatus status, String error) {
        Instant now = executors.clock().instant();
        return new PeerPinStatus("", null, List.of(), status, now, error, 0, false);
    }

    @Override
    public CompletionStage<PinInfo> status(Cid cid) {
        Tracked known = pins.get(cid);
        PinInfo info = known != null
                ? known.info()
                : new PinInfo(cid, "", self, List.of(), List.of(), null, new TreeMap<>(), status(TrackerStatus.UNPINNED, ""));
        return CompletableFuture.completedFuture(info);
    }

    @Override
    public Cursor<PinInfo> statusAll(StatusFilter filter) {
        return Cursor.of(pins.values())
                .map(Tracked::info)
                .filter(info -> filter.matches(info.status().status()));
    }

    @Override
    public CompletionStage<PinInfo> recover(Cid cid) {
        Tracked known = pins.get(cid);
        if (known != null && known.info().status().status() == TrackerStatus.PIN_ERROR) {
            track(known.pin());
        } else if (known != null && known.info().status().status() == TrackerStatus.UNPIN_ERROR) {
            untrack(known.pin());
        }
        return status(cid);
    }

    @Override
    public Cursor<PinInfo> recoverAll() {
        for (Cid cid : List.copyOf(retained)) {
            Tracked known = pins.get(cid);
            if (retained.remove(cid) && known != null && known.info().status().status() == TrackerStatus.REMOTE) {
                track(known.pin());
            }
        }
        return statusAll(StatusFilter.parse("error"))
                .map(info -> recover(info.cid()).toCompletableFuture().join());
    }

    @Override
    public long pinQueueSize() {
        return waiting.get();
    }
}
