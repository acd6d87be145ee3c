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
package org.pinion.api.server.requestlog;

import java.io.BufferedWriter;
import java.io.IOException;
import java.net.Inet6Address;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.util.DateCache;
import org.eclipse.jetty.util.NanoTime;
import org.eclipse.jetty.util.thread.Scheduler;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.observations.Operation;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.observations.Span;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Writes one line per request in the Common Log Format, to a file or to a logger at INFO. Thread-safe. */
public final class RequestLogger implements AutoCloseable {
    /** A request attribute: the request logger of a guest API, which replaces that of the server. */
    public static final String ATTRIBUTE = RequestLogger.class.getName();

    private static final DateCache TIME = new DateCache("dd/MMM/yyyy:HH:mm:ss Z", Locale.ENGLISH);

    /** Longer targets are truncated; a request line can list thousands of CIDs. */
    private static final int MAX_TARGET_CHARS = 8192;

    /** A request attribute: the name of the matched route. */
    public static final String ROUTE = RequestLogger.class.getName() + ".route";

    /** A request attribute: the tracing span. */
    public static final String SPAN = RequestLogger.class.getName() + ".span";

    /** A connection attribute that caches the result of {@link #remote}. */
    private static final String REMOTE = RequestLogger.class.getName() + ".remote";

    private final HttpApi api;
    private final Supplier<List<OperationListener>> listeners;
    private final Logger log;
    private final @Nullable BatchedLogWriter lines;
    private final @Nullable BufferedWriter file;
    private boolean broken;
    private boolean closed;

    /**
     * Opens the log file for appending, and creates it if necessary.
     *
     * @param listeners notified of every request
     * @throws IOException if the file cannot be written; the message names it
     */
    public RequestLogger(HttpApi api, Supplier<List<OperationListener>> listeners) throws IOException {
        this.api = api;
        this.listeners = listeners;
        this.log = LoggerFactory.getLogger("org.pinion.api." + api.name() + "log");
        this.lines = BatchedLogWriter.isSupported() ? new BatchedLogWriter(log.getName()) : null;
        Optional<Path> path = api.settings().requestLog();
        this.file = path.isEmpty() ? null : open(path.get());
    }

    private static BufferedWriter open(Path path) throws IOException {
        try {
            return Files.newBufferedWriter(
                    path,
                    StandardCharsets.UTF_8,
                    StandardOpenOption.CREATE,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new IOException("http_log_file " + path + " cannot be written: " + e, e);
        }
    }

    /**
     * Notifies the listeners of a request that has ended, and logs it.
     *
     * @param output runs the write of the line, which can block
     */
    public void log(Request request, Response response, Executor output) {
        if (request.getAttribute(ATTRIBUTE) instanceof RequestLogger other && !other.equals(this)) {
            other.log(request, response, output);
            return;
        }
        List<OperationListener> current = listeners.get();
        if (!current.isEmpty()) {
            Operation ended = operation(request, response);
            current.forEach(listener -> listener.ended(ended));
        }
        if (file == null && !log.isInfoEnabled()) {
            return;
        }
        String line = remote(request) + " - - ["
                + TIME.format(Request.getTimeStamp(request)) + "] \"" + request.getMethod() + ' '
                + target(request.getHttpURI().getPathQuery()) + ' '
                + request.getConnectionMetaData().getHttpVersion().asString() + "\" " + response.getStatus() + ' '
                + Response.getContentBytesWritten(response);
        if (file != null) {
            output.execute(() -> append(file, line));
        } else if (lines != null) {
            long ended = Request.getTimeStamp(request) + NanoTime.millisSince(request.getBeginNanoTime());
            Scheduler timers = request.getComponents().getScheduler();
            output.execute(() -> lines.add(timers, ended, line));
        } else {
            output.execute(() -> log.info(line));
        }
    }

    private Operation operation(Request request, Response response) {
        Span span = request.getAttribute(SPAN) instanceof Span known ? known : null;
        Operation ended = new Operation(
                Operation.Kind.HTTP_SERVER,
                api.name(),
                request.getAttribute(ROUTE) instanceof String route ? route : "",
                request.getMethod(),
                Integer.toString(response.getStatus()),
                Duration.ofNanos(NanoTime.since(request.getBeginNanoTime())),
                Request.getContentBytesRead(request),
                Response.getContentBytesWritten(response));
        return ended.in(
                span,
                RequestSecrets.target(api, String.valueOf(request.getHttpURI().getPath())));
    }

    /** Returns the client's IP address in canonical form, or else the socket's description of it. */
    public static String remote(Request request) {
        ConnectionMetaData connection = request.getConnectionMetaData();
        if (connection.getAttribute(REMOTE) instanceof String known) {
            return known;
        }
        String remote = describeRemote(request);
        connection.setAttribute(REMOTE, remote);
        return remote;
    }

    private static String describeRemote(Request request) {
        if (request.getConnectionMetaData().getRemoteSocketAddress() instanceof InetSocketAddress address
                && address.getAddress() instanceof Inet6Address far) {
            String text = far.getHostAddress();
            int zone = text.indexOf('%');
            return Multiaddr.parse("/ip6/" + (zone < 0 ? text : text.substring(0, zone)))
                    .value("ip6")
                    .orElse(text);
        }
        return Request.getRemoteAddr(request);
    }

    /** Hides secrets, and escapes control characters and quotes, with which a client could forge log lines. */
    private String target(@Nullable String sent) {
        if (sent == null) {
            return "-";
        }
        String raw = RequestSecrets.target(api, sent);
        int shown = Math.min(raw.length(), MAX_TARGET_CHARS);
        StringBuilder out = new StringBuilder(shown + 1);
        int copied = 0;
        for (int i = 0; i < shown; i++) {
            char c = raw.charAt(i);
            if (c < ' ' || c == 127 || c == '"' || c == '\\') {
                out.append(raw, copied, i).append(String.format("\\x%02x", (int) c));
                copied = i + 1;
            }
        }
        out.append(raw.substring(copied, shown));
        return shown < raw.length() ? out.append("...").toString() : out.toString();
    }

    private synchronized void append(BufferedWriter out, String line) {
        if (closed) {
            return; // the request was refused on a connection that outlived its API
        }
        try {
            out.write(line);
            out.write('\n');
            out.flush();
            broken = false;
        } catch (IOException e) {
            if (!broken) {
                log.warn("request log cannot be written: {}", e.toString());
            }
            broken = true;
        }
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (lines != null) {
            lines.close();
        }
        if (file != null) {
            try {
                file.close();
            } catch (IOException e) {
                log.warn("request log cannot be closed: {}", e.toString());
            }
        }
    }
}
