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
package org.pinion.api.restapi.s3;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.pinion.api.restapi.s3.LocalS3.Enable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.table.TableRows;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Switches the S3 API on at all members: now at those that respond, and through the records at the others. Thread-safe; blocks. */
final class S3Setup {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.restapi");

    private final LocalS3 local;
    private final Queries queries;
    private final TableRows<Enable> wanted;
    private final Part<ApiUrls> urls;
    private final Part<PeerNames> peers;
    private final Part<RecordQuorum> quorum;
    private final Part<Secrets> secrets;
    private final Part<PeerFolder> folder;

    record Enabled(String url) {}

    S3Setup(Parts parts, TableRows<Enable> wanted) {
        local = new LocalS3(parts);
        queries = new Queries(parts);
        this.wanted = wanted;
        urls = parts.of(ApiUrls.class);
        peers = parts.of(PeerNames.class);
        quorum = parts.of(RecordQuorum.class);
        secrets = parts.of(Secrets.class);
        folder = parts.of(PeerFolder.class);
    }

    /** Returns a sentence for each other member, and one on what the consensus cannot do. A member that fails does not fail this. */
    List<String> run(Enable request) {
        local.enable(request);
        markAsked();
        PeerNames names = peers.get();
        List<PeerId> others = new ArrayList<>(names.members());
        others.remove(secrets.get().peerId());
        List<String> notes = new ArrayList<>(queries.askAll(others, S3SetupComponent.ENABLE, request).stream()
                .map(outcome -> names.name(outcome.peer()) + describe(outcome))
                .sorted()
                .toList());
        Enable merged = wanted.get(S3SetupComponent.KEY).map(request::after).orElse(request);
        if (!wanted.get(S3SetupComponent.KEY).equals(Optional.of(merged))) {
            wanted.put(S3SetupComponent.KEY, merged);
        }
        if (!quorum.get().checksConditions()) {
            notes.add("Conditional writes, as for Terraform's lock, need Raft: \"peers swap consensus raft\"");
        }
        return notes;
    }

    private static String describe(PeerOutcome<Enabled> outcome) {
        return switch (outcome.kind()) {
            case ANSWERED -> " serves S3 at " + outcome.orThrow().url();
            case UNSUPPORTED ->
                " does not serve S3, because it is starting or lacks the feature; there, run"
                        + " \"feature:install pinion-s3\" in its shell, and repeat this command";
            case UNREACHABLE -> " is unreachable, and switches S3 on when it returns: " + outcome.error();
            case FAILED -> " does not serve S3: " + outcome.error();
        };
    }

    /** Serves the request of another member. Its administrator sees a failure, so the job does not repeat the attempt. */
    Enabled answer(Enable request) {
        markAsked();
        local.enable(request);
        return new Enabled(urls.get().locate(LocalS3.API, null).url());
    }

    /** Follows the records once. Afterwards the API is this peer's own matter, so that its operator can change or uninstall it. */
    void catchUp() {
        Optional<Enable> request = wanted.get(S3SetupComponent.KEY);
        if (request.isEmpty() || Files.exists(marker())) {
            return;
        }
        try {
            local.enableUnlessConfigured(request.get());
            markAsked();
        } catch (ClusterException e) {
            if (e.code() != ErrorCode.FORBIDDEN) {
                throw e;
            }
            LOG.warn("this peer does not serve S3 as the other members do: {}", e.getMessage());
        }
    }

    private Path marker() {
        return folder.get().own().resolve("s3-setup");
    }

    private synchronized void markAsked() {
        try {
            if (Files.notExists(marker())) {
                DurableFiles.replace(marker(), out -> {});
            }
        } catch (IOException e) {
            throw new ClusterException(ErrorCode.STORAGE, "cannot write " + marker() + ": " + e.getMessage(), e);
        }
    }
}
