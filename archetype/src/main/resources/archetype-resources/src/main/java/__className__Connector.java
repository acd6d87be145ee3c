package ${package};

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Pin;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/**
 * Pins through the RPC API of a Kubo node; content is pinned by its CID, not added. Runs while service.json has a section
 * ipfs_connector.${name}, whose {@code node} is the address of the API.
 */
@Component(
        name = "org.pinion.ipfsconnector.${name}",
        service = IpfsConnector.class,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ${className}Connector implements IpfsConnector {
    private static final Pattern ID = Pattern.compile("\"ID\":\"([^\"]+)\"");
    private static final Pattern PIN = Pattern.compile("\"Cid\":\"([^\"]+)\".*\"Type\":\"(direct|recursive)\"");
    private static final int MAX_CALLS = 16;
    private static final int MAX_WAITING = 4096;

    private final String node;
    private final Workers calls;

    /** Calls block, so they run on threads that the peer counts and ends. */
    @Activate
    public ${className}Connector(Map<String, Object> section, @Reference Executors executors) {
        node = SectionValues.of(section).text("node");
        calls = executors.workers("ipfsconnector.${name}", MAX_CALLS, MAX_WAITING);
    }

    /** Ends what runs: the tracker tries again with the next connector. */
    @Deactivate
    public void close() {
        calls.close(Duration.ofSeconds(5));
    }

    @Override
    public CompletableFuture<IpfsId> id() {
        return call(() -> {
            Matcher id = ID.matcher(answer("id"));
            if (!id.find()) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, node + " is no Kubo node: its answer has no ID");
            }
            return new IpfsId(PeerId.parse(id.group(1)), List.of(), "");
        });
    }

    @Override
    public CompletableFuture<Void> pin(Pin pin) {
        return call(() -> {
            answer("pin/add?recursive=" + (pin.maxDepth() != 0) + "&arg=" + pin.cid());
            return null;
        });
    }

    @Override
    public CompletableFuture<Void> unpin(Cid cid) {
        return call(() -> {
            try {
                answer("pin/rm?arg=" + cid);
            } catch (ClusterException failed) {
                if (!String.valueOf(failed.getMessage()).contains("not pinned")) {
                    throw failed;
                }
            }
            return null;
        });
    }

    @Override
    public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin) {
        return call(() -> {
            try (Cursor<IpfsPin> pins = list("pin/ls?stream=true&arg=" + pin.cid())) {
                IpfsPin found = pins.next();
                return found == null ? IpfsPinStatus.UNPINNED : found.status();
            } catch (ClusterException failed) {
                if (String.valueOf(failed.getMessage()).contains("not pinned")) {
                    return IpfsPinStatus.UNPINNED;
                }
                throw failed;
            }
        });
    }

    @Override
    public Cursor<IpfsPin> pins(Set<IpfsPinStatus> kinds) {
        return list("pin/ls?stream=true&type=all").filter(pin -> kinds.contains(pin.status()));
    }

    private <T> CompletableFuture<T> call(Supplier<T> task) {
        return calls.call("too many calls of " + node + " at once", task);
    }

    /** One line of Kubo's answer at a time; lines of other kinds are passed over. */
    private Cursor<IpfsPin> list(String command) {
        BufferedReader lines = new BufferedReader(new InputStreamReader(open(command), StandardCharsets.UTF_8));
        return new Cursor<>() {
            @Override
            public IpfsPin next() {
                try {
                    for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                        Matcher pin = PIN.matcher(line);
                        if (pin.find()) {
                            boolean direct = pin.group(2).equals("direct");
                            IpfsPinStatus status = direct ? IpfsPinStatus.DIRECT : IpfsPinStatus.RECURSIVE;
                            return new IpfsPin(Cid.parse(pin.group(1)), status);
                        }
                    }
                    return null;
                } catch (IOException broken) {
                    throw failed(command, broken);
                }
            }

            @Override
            public void close() {
                try {
                    lines.close();
                } catch (IOException broken) {
                    throw new UncheckedIOException(broken);
                }
            }
        };
    }

    private String answer(String command) {
        try (InputStream in = open(command)) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException broken) {
            throw failed(command, broken);
        }
    }

    private InputStream open(String command) {
        try {
            HttpURLConnection connection =
                    (HttpURLConnection) URI.create(node + "/api/v0/" + command).toURL().openConnection();
            connection.setRequestMethod("POST");
            // With this agent, the embedded node of another peer keeps the pins out of its own cluster.
            connection.setRequestProperty("User-Agent", "pinion/${name}");
            connection.setConnectTimeout(10_000);
            if (connection.getResponseCode() != 200) {
                try (InputStream error = connection.getErrorStream()) {
                    String text = error == null ? "" : new String(error.readAllBytes(), StandardCharsets.UTF_8);
                    throw new ClusterException(ErrorCode.UNAVAILABLE, node + " refused " + command + ": " + text);
                }
            }
            return connection.getInputStream();
        } catch (IOException broken) {
            throw failed(command, broken);
        }
    }

    private ClusterException failed(String command, IOException cause) {
        return new ClusterException(ErrorCode.UNAVAILABLE, node + " does not answer " + command + ": " + cause, cause);
    }
}
