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

import java.io.IOException;
import java.io.InterruptedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import org.pinion.client.ApiException;
import org.pinion.client.ContentCalls;
import org.pinion.client.ContentEntry;
import org.pinion.client.ContentPage;
import org.pinion.ipld.multiformats.Cid;

/**
 * Reads directories in pages, so that no response stays open while their large files are downloaded. The next page of a
 * directory is requested while the caller writes the current one. For one thread.
 */
final class DirectoryPages {
    private static final int LISTED_ENTRIES = 500;
    private static final int MAX_PAGES_AHEAD = 3;

    private final ContentCalls content;
    private final Executor executor;
    private final Map<String, Future<ContentPage>> ahead = new HashMap<>();

    DirectoryPages(ContentCalls content, Executor executor) {
        this.content = content;
        this.executor = executor;
    }

    /** The entries behind a name; {@code withContent} includes small files and subdirectories. */
    ContentPage read(Cid directory, String after, boolean withContent) throws IOException {
        if (withContent) {
            return readTree(directory.toString(), after);
        }
        List<ContentEntry> entries = new ArrayList<>();
        content.list(directory.toString(), after, LISTED_ENTRIES).forEach(entries::add);
        return ContentPage.of(entries, entries.size() < LISTED_ENTRIES);
    }

    private ContentPage readTree(String directory, String after) throws IOException {
        Future<ContentPage> requested = ahead.remove(directory + "/" + after);
        ContentPage page = requested == null ? content.tree(directory, after) : await(requested);
        if (!page.isLast() && ahead.size() < MAX_PAGES_AHEAD) {
            String last = page.lastName();
            FutureTask<ContentPage> next = new FutureTask<>(() -> content.tree(directory, last));
            executor.execute(next);
            ahead.put(directory + "/" + last, next);
        }
        return page;
    }

    private static ContentPage await(Future<ContentPage> page) throws IOException {
        try {
            return page.get();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("the download was interrupted");
        } catch (ExecutionException e) {
            if (e.getCause() instanceof ApiException failure) {
                throw failure;
            }
            throw new IOException("reading a directory failed: " + e.getCause(), e);
        }
    }
}
