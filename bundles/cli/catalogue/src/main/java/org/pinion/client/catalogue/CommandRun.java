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
package org.pinion.client.catalogue;

import java.io.InputStream;
import java.io.PrintStream;
import java.net.URI;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ClusterClient;
import org.pinion.client.JsonRenderer;
import org.pinion.client.TextRenderer;
import org.pinion.client.command.Invocation;
import org.pinion.client.command.Options;
import org.pinion.common.TextTable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/** One run of a command: its words, the cluster that it asks, where it prints to. For one thread. */
public abstract class CommandRun extends Invocation {
    private final ClusterClient client;
    private final Executor sender;
    private final Encoding encoding;
    private final Output output;

    /**
     * Creates a run.
     *
     * @param client stays the caller's to close
     * @param sender runs an upload while the command's thread reads the response
     */
    protected CommandRun(
            Options words,
            InstantSource clock,
            ClusterClient client,
            Executor sender,
            Encoding encoding,
            Output output) {
        super(words, clock);
        this.client = client;
        this.sender = sender;
        this.encoding = encoding;
        this.output = output;
    }

    /**
     * What a program lends to commands that read files.
     *
     * @param input standard input; null = there is none
     * @param pipes whether named pipes and devices are read, which may wait for ever
     * @param where said right behind a file that is not there: a blank and the machine that is meant, or empty
     * @param environment the environment's variables, for downloads
     * @param progress where it is shown how far they are
     * @param shown whether that is done without being asked for
     */
    public record Surroundings(
            @Nullable InputStream input,
            boolean pipes,
            String where,
            Map<String, String> environment,
            PrintStream progress,
            boolean shown) {}

    /** Prints a line on standard error. */
    final void note(String line) {
        output().flush();
        surroundings().progress().println(RowPrinter.line(line));
        surroundings().progress().flush();
    }

    /** The client through which all requests go. */
    public final ClusterClient client() {
        return client;
    }

    /** Runs blocking transfers beside the command's thread. */
    final Executor sender() {
        return sender;
    }

    /** Asks the person who typed the command a question, and blocks until it has a yes or a no; empty outside a terminal. */
    protected Optional<Predicate<String>> prompt() {
        return Optional.empty();
    }

    /**
     * Completes a row of a contributed command's response with what only this machine knows, before its template shows it.
     *
     * @param words those of the command
     * @param row as {@link org.pinion.client.catalogue.json.JsonRows#row} gives it
     */
    protected Object completeRow(String words, Object row) {
        return row;
    }

    /** How answers are printed. */
    public final Encoding encoding() {
        return encoding;
    }

    /** Whether a person reads the output in a terminal and has not asked for the text or JSON that a pipe gets. */
    final boolean isForPeople() {
        return output.isTerminal() && (encoding == Encoding.TABLE || (encoding == Encoding.TEXT && !given("encoding")));
    }

    /** Where they are printed to. */
    public final Output output() {
        return output;
    }

    /** Prints lines. */
    public final void print(String text) {
        output.print(text);
    }

    /** Prints a table with these rows. */
    public final void table(List<String> header, List<List<String>> rows) {
        TextTable table = new TextTable(header, output.columns());
        rows.forEach(row -> print(table.add(row)));
        print(table.finish());
    }

    /** Answers as text. */
    public final TextRenderer text() {
        return new TextRenderer(client.offsets());
    }

    /** Answers as JSON. */
    public final JsonRenderer json() {
        return new JsonRenderer(client.offsets());
    }

    /** Ends the run if somebody wants that; else gives the value back. */
    final <T> T unlessInterrupted(T value) {
        if (Thread.currentThread().isInterrupted()) {
            throw interrupted();
        }
        return value;
    }

    /** The CID that an argument refers to; see {@link #cid(String)}. */
    public final Cid cid(int index) {
        return cid(argument(index));
    }

    /** The CID that a CID, a path, a URL, or the name of a pin or a site leads to. Names and paths cost a request. */
    public final Cid cid(String text) {
        return new ArgumentResolver(this, "parsing cid").cid(text);
    }

    /** Where a browser reaches the REST API, without a slash at the end; empty if that is not known. */
    protected Optional<URI> apiUrl() {
        return Optional.empty();
    }

    /** What there is for commands that read files. */
    protected abstract Surroundings surroundings();

    /**
     * The peer that a text names.
     *
     * @param doing for the error, see {@link #wrong}
     */
    public PeerId peer(String text, String doing) {
        return new ArgumentResolver(this, doing).peer(text);
    }

    /** Whether words that the reference passes over are passed over here too; else they are wrong. */
    protected abstract boolean isLenient();

    /**
     * The failure that tells that an argument cannot be used.
     *
     * @param doing what failed, in the reference's words, for example {@code parsing cid}
     */
    public abstract RuntimeException wrong(String doing, @Nullable String why);

    /** The failure that tells that something did not work although the words were right; see {@link #wrong}. */
    public abstract RuntimeException failed(String doing, @Nullable String why);

    /** The failure that tells that the command has done its work, except for the parts that it has listed. */
    protected RuntimeException partial(String why) {
        return failed("", why);
    }

    /** The failure that tells that a wait took longer than wanted. */
    protected abstract RuntimeException tooLate(Cid cid);
}
