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
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.Download;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.RequestDeadline;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.http.internal.CommandArguments;
import org.pinion.spi.http.internal.MultipartReader;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.names.ResolveOptions;
import org.pinion.spi.names.ResolvedName;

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
            Map.entry("key", "k"),
            Map.entry("lifetime", "t"),
            Map.entry("quieter", "Q"),
            Map.entry("nocache", "n"),
            Map.entry("size", "s"),
            Map.entry("format", "f"));

    /** Those that Kubo knows. All but {@code text} are answered in JSON. */
    private static final Set<String> ENCODINGS = Set.of("", "json", "text", "textnl", "xml", "octet-stream");

    private final Download download;
    private final Exchange exchange;
    private final MemoryBudget memory;
    private final EmbeddedNode node;
    private final TextEncoding.@Nullable Encoder textEncoder;
    private final List<String> given;
    private final List<String> query;
    private final RequestDeadline deadline;

    /** @param given what stands before the arguments of the query: {@code /api/v0/cat/<cid>} is one more way to say it */
    KuboCall(Download download, String command, List<String> given, EmbeddedNode node, Executors executors) {
        this.node = node;
        this.download = download;
        this.exchange = download.exchange();
        this.memory = executors.memory();
        String encoding = encoding(exchange.request());
        if (!ENCODINGS.contains(encoding)) {
            throw new UsageException("invalid encoding: " + encoding);
        }
        this.textEncoder = encoding.equals("text") ? TextEncoding.of(command) : null;
        this.given = given;
        this.query = Stream.concat(given.stream(), exchange.request().query().getOrDefault("arg", List.of()).stream())
                .toList();
        this.deadline = download.watch(deadline(option("timeout", ""), executors));
    }

    Download download() {
        return download;
    }

    MemoryBudget memory() {
        return memory;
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
                ? PlainJson.line(result)
                : textEncoder.encode(this, new ResultView(result)).getBytes(StandardCharsets.UTF_8);
    }

    RequestDeadline deadline() {
        return deadline;
    }

    private static RequestDeadline deadline(String timeout, Executors executors) {
        try {
            return timeout.isEmpty()
                    ? RequestDeadline.unlimited(executors)
                    : RequestDeadline.after(GoDuration.parse(timeout), executors);
        } catch (IllegalArgumentException e) {
            throw new UsageException("timeout: " + e.getMessage());
        }
    }

    /** The node's blocks, within this call's deadline and as its option {@code offline} says. */
    BlockFetcher blocks(EmbeddedNode node) {
        return new BlockFetcher(node, deadline, flag("offline", false));
    }

    /** Parses a path, resolves the name at its start if it has one, and refuses what a denylist blocks or the caller may not read. */
    IpfsPath path(String text) {
        return paths(List.of(text)).get(0);
    }

    /** As {@link #path}. All paths are parsed before the first name is looked up. */
    List<IpfsPath> paths(List<String> texts) {
        return paths(texts, node.denylist());
    }

    /** As {@link #paths}, for commands that list or remove pins, which has to work for blocked content too. */
    List<IpfsPath> pathsOfPins(List<String> texts) {
        return paths(texts, Denylist.NONE);
    }

    private List<IpfsPath> paths(List<String> texts, Denylist denylist) {
        return texts.stream().map(PathArgument::parse).toList().stream()
                .map(path -> readable(resolveName(path, ResolveOptions.DEFAULT, denylist)))
                .toList();
    }

    /** Refuses a path without a name unless the caller may read its root. */
    IpfsPath readable(IpfsPath path) {
        node.reads().require(exchange.caller(), path.root());
        return path;
    }

    /** Resolves a name within this call's deadline. A failed lookup has status 500, as in Kubo. */
    IpfsPath resolveName(IpfsPath path, ResolveOptions options) {
        return resolveName(path, options, node.denylist());
    }

    private IpfsPath resolveName(IpfsPath path, ResolveOptions options, Denylist denylist) {
        denylist.check(path);
        if (path.namespace() != IpfsPath.Namespace.IPNS) {
            return path;
        }
        NameResolver resolver = node.names();
        ResolvedName resolved;
        try {
            resolved = EmbeddedNode.await(resolver.resolve(path, options), deadline);
        } catch (ClusterException e) {
            throw new KuboApiException(e.getMessage(), e);
        }
        resolved.chain().forEach(denylist::check);
        denylist.check(resolved.path());
        return resolved.path();
    }

    /** The first file of the body, of which at most {@code maxBytes} and one more are read. */
    byte[] file(String argument, int maxBytes) throws IOException {
        MultipartReader parts = parts(argument);
        if (!parts.next()) {
            throw new UsageException("file argument '" + argument + "' is required");
        }
        return parts.content().readNBytes(maxBytes + 1);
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
    CidText cids(IpfsPath path) {
        if (path.root().version() == 0 || !option("cid-base", "").isEmpty()) {
            return cids();
        }
        return new CidText(path.rootText().charAt(0), true);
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

    static UsageException unconvertible(String text, String type, String name) {
        return new UsageException(
                "could not convert value \"" + text + "\" to type \"" + type + "\" (for option \"-" + name + "\")");
    }

    /** The parts of the body, which have to be there. */
    MultipartReader parts(String argument) throws IOException {
        if (!isMultipart()) {
            throw new UsageException("file argument '" + argument + "' is required");
        }
        // Reading an upload detects a disconnect, and a second reader of the socket would compete with it.
        deadline.stopWatching();
        return new MultipartReader(
                exchange.body(), exchange.request().header("content-type").orElse(""));
    }

    /** One file, as long as it is not too large. */
    static byte[] content(InputStream in, int maxBytes) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes + 1);
        if (bytes.length > maxBytes) {
            throw new KuboApiException("produced block is over " + maxBytes
                    + " bytes: big blocks can't be exchanged with" + " other peers");
        }
        return bytes;
    }
}
