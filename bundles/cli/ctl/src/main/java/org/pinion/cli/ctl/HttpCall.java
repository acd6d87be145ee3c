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
package org.pinion.cli.ctl;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.InstantSource;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.Encoding;
import org.pinion.client.catalogue.Output;
import org.pinion.client.command.Options;
import org.pinion.ipld.multiformats.Cid;

/** One run of a command over HTTP, which fails in the reference's words. For one thread. */
final class HttpCall extends CommandRun {
    private final Surroundings around;
    private final ClientSettings settings;
    private final Options global;

    HttpCall(
            Options words,
            InstantSource clock,
            ClusterClient client,
            Encoding encoding,
            Output output,
            Surroundings around,
            ClientSettings settings,
            Options global) {
        super(words, clock, client, HttpCall::send, encoding, output);
        this.around = around;
        this.settings = settings;
        this.global = global;
    }

    Options global() {
        return global;
    }

    void warn(String text) {
        output().flush();
        around.progress().println(TerminalText.safe("warning: " + text));
    }

    private static void send(Runnable sender) {
        Thread thread = new Thread(sender, "ctl-add");
        thread.setDaemon(true);
        thread.start();
    }

    @Override
    protected Surroundings surroundings() {
        return around;
    }

    @Override
    protected Optional<URI> apiUrl() {
        return Connecting.url(settings);
    }

    /** Standard output need not be a terminal, as in {@code TOKEN=$(ipfs-cluster-ctl ...)}. */
    @Override
    protected Optional<Predicate<String>> prompt() {
        return around.shown() && Terminal.isInput() ? Optional.of(this::confirm) : Optional.empty();
    }

    private boolean confirm(String question) {
        around.progress().append(question).flush();
        try {
            String answer = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8)).readLine();
            return answer != null && answer.strip().matches("(?i)y(es)?");
        } catch (IOException e) {
            throw failed("reading the answer", e.getMessage());
        }
    }

    @Override
    protected Object completeRow(String words, Object row) {
        return words.equals("s3 setup") ? S3ClientSettings.withAuthority(row, this) : row;
    }

    @Override
    protected boolean isLenient() {
        return true;
    }

    @Override
    public RuntimeException unusable(String option, @Nullable String why) {
        return wrong("parsing " + option, why);
    }

    @Override
    public RuntimeException wrong(String doing, @Nullable String why) {
        return CtlException.doing(doing, why);
    }

    @Override
    public RuntimeException failed(String doing, @Nullable String why) {
        return CtlException.doing(doing, why);
    }

    @Override
    protected RuntimeException partial(String why) {
        return new CtlException(CtlException.PARTIAL, "warning: " + why);
    }

    @Override
    protected RuntimeException tooLate(Cid cid) {
        return new CtlException(
                CtlException.WAITED_TOO_LONG, "error waiting for pin status: context deadline exceeded");
    }

    @Override
    protected RuntimeException interrupted() {
        return CtlException.doing("waiting", "interrupted");
    }
}
