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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.CidText;
import org.pinion.spi.http.CommandArguments;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.MultipartReader;

/** One request: arguments and options under the names that Kubo gives them. For one thread. */
final class KuboCall {
    private static final Map<String, String> SHORT = Map.ofEntries(
            Map.entry("recursive", "r"),
            Map.entry("type", "t"),
            Map.entry("quiet", "q"),
            Map.entry("stream", "s"),
            Map.entry("name", "n"),
            Map.entry("progress", "p"),
            Map.entry("offset", "o"),
            Map.entry("length", "l"),
            Map.entry("archive", "a"),
            Map.entry("compress", "C"),
            Map.entry("compression-level", "l"),
            Map.entry("headers", "v"),
            Map.entry("verbose", "v"),
            Map.entry("edges", "e"),
            Map.entry("unique", "u"),
            Map.entry("size-only", "s"),
            Map.entry("only-hash", "n"),
            Map.entry("wrap-with-directory", "w"),
            Map.entry("chunker", "s"),
            Map.entry("trickle", "t"),
            Map.entry("long", "l"),
            Map.entry("count", "n"),
            Map.entry("num-providers", "n"),
            Map.entry("force", "f"),
            Map.entry("peer", "p"),
            Map.entry("proto", "t"),
            Map.entry("interval", "i"),
            Map.entry("format", "f"));

    /** Those that Kubo knows. All but {@code text} are answered in JSON. */
    private static final Set<String> ENCODINGS = Set.of("", "json", "text", "textnl", "xml", "octet-stream");

    private final Exchange exchange;
    private final TextEncoding.@Nullable Encoder textEncoder;
    private final List<String> given;
    private final List<String> query;
    private final Deadline deadline;

    /** @param given what stands before the arguments of the query: {@code /api/v0/cat/<cid>} is one more way to say it */
    KuboCall(Exchange exchange, String command, List<String> given, Executors executors) {
        this.exchange = exchange;
        String encoding = encoding(exchange.request());
        if (!ENCODINGS.contains(encoding)) {
            throw new UsageException("invalid encoding: " + encoding);
        }
        this.textEncoder = encoding.equals("text") ? TextEncoding.of(command) : null;
        this.given = given;
        this.query = Stream.concat(given.stream(), exchange.request().query().getOrDefault("arg", List.of()).stream())
                .toList();
        this.deadline = Deadline.of(option("timeout", ""), executors).endingWith(exchange);
    }

    Exchange exchange() {
        return exchange;
    }

    /** The encoding of results that a request asks for; empty for the default. */
    static String encoding(Exchange.Request request) {
        String encoding = request.parameter("encoding");
        return encoding.isEmpty() ? request.parameter("enc") : encoding;
    }

    /** The media type of what {@link #encode} returns. */
    String resultType() {
        return textEncoder == null ? "application/json" : "text/plain";
    }

    /** One result of the command, in the encoding that the client asked for. */
    byte[] encode(@Nullable Object result) {
        return textEncoder == null
                ? Json.line(result)
                : textEncoder.encode(this, new ResultView(result)).getBytes(StandardCharsets.UTF_8);
    }

    Deadline deadline() {
        return deadline;
    }

    /** What is asked for in the query and then in the body, which is the client's standard input; never empty. */
    List<String> args(String name) throws IOException {
        return required(
                Stream.concat(given.stream(), CommandArguments.of(exchange).stream())
                        .filter(text -> !text.isBlank())
                        .toList(),
                name);
    }

    /** The only argument, from the query or else from the first line of the body. */
    String arg(String name) throws IOException {
        return query.isEmpty() ? args(name).get(0) : queryArg(name);
    }

    /** What is asked for in the query, for commands that read no standard input; never empty. */
    List<String> queryArgs(String name) {
        return required(query, name);
    }

    /** The only argument in the query. */
    String queryArg(String name) {
        List<String> args = queryArgs(name);
        if (args.size() > 1) {
            throw new UsageException("expected 1 argument(s), got " + args.size());
        }
        return args.get(0);
    }

    /** All arguments in the query, possibly none. */
    List<String> anyArgs() {
        return query;
    }

    private static List<String> required(List<String> args, String name) {
        if (args.isEmpty()) {
            throw new UsageException("argument \"" + name + "\" is required");
        }
        return args;
    }

    private boolean isMultipart() {
        String type = exchange.request().header("content-type").orElse("");
        return type.toLowerCase(Locale.ROOT).startsWith("multipart/");
    }

    /** How the answer writes CIDs. */
    CidText cids() {
        return CidText.of(exchange.request());
    }

    /** The same for what a path leads to: as the path writes its CID, when nothing else is asked for. */
    CidText cids(ContentPath path) {
        if (path.root().version() == 0 || !option("cid-base", "").isEmpty()) {
            return cids();
        }
        return new CidText(path.multibase(), true);
    }

    boolean has(String name) {
        Map<String, List<String>> query = exchange.request().query();
        return query.containsKey(name) || (SHORT.containsKey(name) && query.containsKey(SHORT.get(name)));
    }

    String option(String name, String otherwise) {
        Map<String, List<String>> query = exchange.request().query();
        List<String> values = query.get(name);
        if (values == null && SHORT.containsKey(name)) {
            values = query.get(SHORT.get(name));
        }
        return values == null || values.isEmpty() ? otherwise : values.get(0);
    }

    boolean flag(String name, boolean otherwise) {
        String text = option(name, "");
        return switch (text) {
            case "" -> has(name) || otherwise;
            case "1", "t", "T", "true", "TRUE", "True" -> true;
            case "0", "f", "F", "false", "FALSE", "False" -> false;
            default -> throw unconvertible(text, "bool", name);
        };
    }

    long number(String name, long otherwise) {
        String text = option(name, "");
        if (text.isEmpty()) {
            return otherwise;
        }
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException e) {
            throw unconvertible(text, "int64", name);
        }
    }

    int integer(String name, int otherwise) {
        long number = number(name, otherwise);
        if (number != (int) number) {
            throw unconvertible(Long.toString(number), "int", name);
        }
        return (int) number;
    }

    private static UsageException unconvertible(String text, String type, String name) {
        return new UsageException(
                "could not convert value \"" + text + "\" to type \"" + type + "\" (for option \"-" + name + "\")");
    }

    /** The parts of the body, which have to be there. */
    MultipartReader parts(String argument) throws IOException {
        if (!isMultipart()) {
            throw new UsageException("file argument '" + argument + "' is required");
        }
        // Reading an upload detects a disconnect, and a second reader of the socket would compete with it.
        deadline.unwatched = null;
        return new MultipartReader(
                exchange.body(), exchange.request().header("content-type").orElse(""));
    }

    /** One file, as long as it is not too large. */
    static byte[] content(InputStream in, int maxBytes) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new KuboException("produced block is over " + maxBytes + " bytes: big blocks can't be exchanged with"
                    + " other peers");
        }
        return bytes;
    }

    /** Until when the client waits: until its timeout, or until it disconnects. */
    static final class Deadline {
        private static final Duration LONGEST = Duration.ofDays(365);
        /** How often a waiting request checks for its client. Shorter requests never pay for watching the socket. */
        private static final long CLIENT_CHECK_NANOS = Duration.ofMillis(100).toNanos();

        private final Executors executors;
        private final boolean given;
        /** How long each step may take; 0 when only the end counts. */
        private final long stepNanos;

        private long endNanos;
        private @Nullable Exchange unwatched;
        private long watchFromNanos;
        private final CountDownLatch abandoned = new CountDownLatch(1);

        private Deadline(Executors executors, long endNanos, boolean given, long stepNanos) {
            this.executors = executors;
            this.endNanos = endNanos;
            this.given = given;
            this.stepNanos = stepNanos;
        }

        static Deadline of(String text, Executors executors) {
            Duration time = LONGEST;
            if (!text.isEmpty()) {
                try {
                    time = GoDuration.parse(text);
                } catch (IllegalArgumentException e) {
                    throw new UsageException("timeout: " + e.getMessage());
                }
            }
            long nanos = time.compareTo(LONGEST) > 0 ? LONGEST.toNanos() : time.toNanos();
            return new Deadline(executors, executors.nanoTime() + nanos, !text.isEmpty(), 0);
        }

        /** One that begins anew with each step. */
        static Deadline each(Duration time, Executors executors) {
            return new Deadline(executors, executors.nanoTime() + time.toNanos(), true, time.toNanos());
        }

        /** Makes this deadline expire when the client of an exchange disconnects or the server stops. */
        Deadline endingWith(Exchange exchange) {
            unwatched = exchange;
            watchFromNanos = executors.nanoTime() + CLIENT_CHECK_NANOS;
            return this;
        }

        /** Another step begins. */
        void step() {
            if (stepNanos > 0) {
                endNanos = executors.nanoTime() + stepNanos;
            }
        }

        /** Nanoseconds that are left; fails when there are none. */
        long left() {
            long now = executors.nanoTime();
            Exchange exchange = unwatched;
            if (exchange != null && now - watchFromNanos >= 0) {
                unwatched = null;
                exchange.onStop(abandoned::countDown);
            }
            if (abandoned.getCount() == 0) {
                throw KuboException.cancelled();
            }
            long left = endNanos - now;
            if (given && left <= 0) {
                throw KuboException.tooLate();
            }
            return left;
        }

        /** Nanoseconds for which a caller may block before it asks again; fails like {@link #left}. */
        long nextWaitNanos() {
            return Math.min(left(), CLIENT_CHECK_NANOS);
        }

        /** Blocks for a time; fails like {@link #left} as soon as the client no longer waits. */
        void pause(Duration time) throws InterruptedException {
            long end = now() + (time.compareTo(LONGEST) > 0 ? LONGEST : time).toNanos();
            for (long rest = end - now(); rest > 0; rest = end - now()) {
                if (abandoned.await(Math.min(rest, nextWaitNanos()), TimeUnit.NANOSECONDS)) {
                    throw KuboException.cancelled();
                }
            }
        }

        long now() {
            return executors.nanoTime();
        }

        /** The time of day in seconds since 1970. */
        long epochSeconds() {
            return executors.clock().instant().getEpochSecond();
        }
    }
}
