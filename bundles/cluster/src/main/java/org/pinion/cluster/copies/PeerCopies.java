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
package org.pinion.cluster.copies;

import java.time.Duration;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.RpcFailures;
import org.pinion.cluster.copies.PinsetDigests.Report;
import org.pinion.cluster.status.RemoteStatuses;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One peer's report, which is opened at its first use and read in the order of the CIDs. If another peer fails or takes too long, it has
 * none of the later pins. Blocks; not thread-safe.
 */
final class PeerCopies {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final StatusFilter HELD = StatusFilter.parse("pinned,pinning,pin_queued");
    private static final StatusFilter UNFINISHED =
            StatusFilter.parse("error,queued,pinning,unpinning,unexpectedly_unpinned");
    private static final Duration LONGEST = Duration.ofMinutes(30);

    private final LocalPeer local;
    private final PeerId peer;
    private final Report report;
    private @Nullable Cursor<PinInfo> rows;
    private @Nullable PinInfo head;
    private boolean ended;
    private boolean failed;
    private long waitedNanos;
    private long timeoutNanos;
    private ReportedCopy otherwise;

    PeerCopies(LocalPeer local, PeerId peer, Report report) {
        this.local = local;
        this.peer = peer;
        this.report = report;

        otherwise = report == Report.UNFINISHED_PINS ? ReportedCopy.COMPLETE : ReportedCopy.MISSING;
    }

    /** Whether its rows are the pins that it has, and not those that it lacks. */
    boolean listsAll() {
        return report == Report.ALL_PINS && !failed;
    }

    /** How long the read took with which the peer failed; 0 if it has not. */
    long timeoutNanos() {
        return timeoutNanos;
    }

    /** The state of the pins that it does not mention. */
    ReportedCopy otherwise() {
        return otherwise;
    }

    /** The first CID that it mentions behind another, or at all if that is null. */
    @Nullable
    Cid firstAfter(@Nullable Cid after) {
        PinInfo row = skipWhile(cid -> after != null && cid.compareTo(after) <= 0);
        return row == null ? null : row.cid();
    }

    ReportedCopy of(Cid wanted) {
        PinInfo row = skipWhile(cid -> cid.compareTo(wanted) < 0);
        return row != null && row.cid().equals(wanted) ? ReportedCopy.of(row.status()) : otherwise;
    }

    private @Nullable PinInfo skipWhile(Predicate<Cid> passed) {
        while (!ended && (head == null || passed.test(head.cid()))) {
            head = read();
            ended = head == null;
        }
        return head;
    }

    private @Nullable PinInfo read() {
        long began = local.executors().nanoTime();
        try {
            if (waitedNanos > LONGEST.toNanos()) {
                throw new ClusterException(
                        ErrorCode.TIMEOUT, "the list of statuses takes more than " + LONGEST.toMinutes() + " minutes");
            }
            rows = rows == null ? open() : rows;
            return rows.next();
        } catch (ClusterException e) {
            if (isLocal(e)) {
                throw e;
            }
            LOG.debug("{} did not report its copies: {}", peer, e.getMessage());
            failed = true;
            timeoutNanos = local.executors().nanoTime() - began;
            otherwise = RpcFailures.isUnauthorized(e) ? ReportedCopy.UNVERIFIED : ReportedCopy.MISSING;
            return null;
        } finally {
            waitedNanos += local.executors().nanoTime() - began;
        }
    }

    /** A failure of this peer, such as a full folder for sorting, says nothing about the copies of another. */
    private boolean isLocal(ClusterException failure) {
        return peer.equals(local.id())
                || Thread.currentThread().isInterrupted()
                || local.part(RpcClient.class).now() == null
                || (failure.code() == ErrorCode.STORAGE && !(failure instanceof RpcException));
    }

    private Cursor<PinInfo> open() {
        StatusFilter filter = report == Report.ALL_PINS ? HELD : UNFINISHED;
        if (peer.equals(local.id())) {
            return local.part(PinTracker.class).get().statusAll(filter);
        }
        RemoteStatuses remote = new RemoteStatuses(
                local.part(RpcClient.class).get(), local.host().get(), peer);
        return remote.sorted(remote.statusAll(filter));
    }

    void close() {
        if (rows != null) {
            rows.close();
        }
    }
}
