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
package org.pinion.api.content;

import java.io.IOException;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.api.common.Downloads;
import org.pinion.common.Reservations;
import org.pinion.common.http.ByteRange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.content.ContentReader;
import org.pinion.spi.content.FileContent;
import org.pinion.spi.content.FileResponse;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Parts;

/** Reads files for other APIs as {@code /content/cat} does. It is activated by its first user. */
@Component(
        name = "org.pinion.api.content.reader",
        service = ContentReader.class,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ContentReaderService implements ContentReader {
    /** The current block of a stream, and the decoded nodes above it. */
    private static final int STREAM_BYTES = 1 << 20;

    private static final Duration MEMORY_WAIT = Duration.ofSeconds(30);

    private final Parts parts;
    private final MemoryBudget budget;
    private final BlockDownloads downloads;
    private final Downloads responses;

    /** The services that reading needs are looked up by the first request. */
    @Activate
    public ContentReaderService(BundleContext context, @Reference Secrets secrets, @Reference Executors executors) {
        parts = new Parts(context);
        budget = executors.memory();
        downloads = new BlockDownloads(ContentServices.of(secrets.peerId(), executors, parts));
        responses = new Downloads("api.content.reader", ContentApi.MAX_RUNNING, executors);
    }

    @Deactivate
    void close() {
        parts.close();
        responses.close();
        downloads.close();
    }

    @Override
    public CompletionStage<Void> send(Exchange exchange, FileResponse response) {
        return responses.serve(
                exchange,
                download -> {
                    ContentRead.Terms terms = terms(exchange.caller(), response.reference());
                    InertResponses.file(download, ContentRead.forDownload(download, terms, downloads), response);
                },
                failure -> {
                    throw ContentRead.translate(failure);
                });
    }

    @Override
    public FileContent open(Caller caller, String reference, long offsetBytes, long maxBytes) {
        if (offsetBytes < 0 || maxBytes < 0) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the offset is " + offsetBytes + " and the length " + maxBytes + "; neither may be negative");
        }
        ContentRead.Terms terms = terms(caller, reference);
        Reservation memory = Reservations.await(
                budget.reserve(MemoryUse.DOWNLOAD, "user " + caller.user(), STREAM_BYTES, MEMORY_WAIT));
        ContentRead read = null;
        try {
            read = ContentRead.open(terms, downloads, UnaryOperator.identity());
            long size = read.fileSize();
            if (offsetBytes > size) {
                throw new HttpStatusException(
                        416, "invalid offset " + offsetBytes + ": the content has only " + size + " bytes");
            }
            ByteRange range = new ByteRange(offsetBytes, Math.min(maxBytes, size - offsetBytes));
            return new FileContent(read.cid(), size, new FileRangeStream(read, range, memory));
        } catch (IOException | RuntimeException failure) {
            if (read != null) {
                read.close();
            }
            memory.close();
            throw ContentRead.translate(failure);
        }
    }

    /** A route that is open to anyone must not reveal the content of a private cluster. */
    private static ContentRead.Terms terms(Caller caller, String reference) {
        if (caller.kind() == Caller.Kind.ANONYMOUS) {
            throw new ClusterException(ErrorCode.UNAUTHORIZED, "unauthorized: reading content needs a credential");
        }
        return new ContentRead.Terms(reference, caller, ContentRead.DEFAULT_BLOCK_TIMEOUT);
    }
}
