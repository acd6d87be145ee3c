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
package org.pinion.ipfsconnector.ipfshttp;

import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.flow.Cursor;

/**
 * What a garbage collection removes, as it goes. A failure after the first row is a row too, the last one, without a CID:
 * what was removed before stays known. One thread.
 */
final class Garbage implements Cursor<Removed> {
    private final Supplier<KuboRpc.Call> start;
    private final Runnable atEnd;
    private KuboRpc.@Nullable Call call;
    private boolean hasRows;
    private boolean hasErrors;
    private boolean ended;

    Garbage(Supplier<KuboRpc.Call> start, Runnable atEnd) {
        this.start = start;
        this.atEnd = atEnd;
    }

    @Override
    public @Nullable Removed next() {
        if (ended) {
            return null;
        }
        Removed next;
        try {
            next = read();
        } catch (KuboException e) {
            // behind rows with errors the node only says that there were some
            next = hasErrors ? null : last(e, e.kuboMessage());
        } catch (ClusterException e) {
            next = last(e, String.valueOf(e.getMessage()));
        }
        if (next == null) {
            ended = true;
            atEnd.run();
        }
        return next;
    }

    private @Nullable Removed read() {
        KuboRpc.Call open = call;
        if (open == null) {
            open = start.get();
            call = open;
        }
        Map<String, Object> row = open.next();
        if (row == null) {
            return null;
        }
        String error = KuboObjects.text(row, "Error");
        hasRows = true;
        hasErrors |= !error.isEmpty();
        return new Removed(cid(KuboObjects.link(row, "Key")), error);
    }

    private static @Nullable Cid cid(String text) {
        try {
            return text.isEmpty() ? null : Cid.parse(text);
        } catch (IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.INTERNAL, "the IPFS node removed an invalid CID: " + text + ": " + e.getMessage(), e);
        }
    }

    private Removed last(ClusterException failure, String message) {
        ended = true;
        atEnd.run();
        if (!hasRows) {
            throw failure;
        }
        return new Removed(null, message);
    }

    @Override
    public void close() {
        if (call != null) {
            call.close();
        }
    }
}
