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
package org.pinion.toolkit.query;

import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.query.QueryFailedException;

/**
 * What became of a query to one peer. Only {@link Kind#ANSWERED} and {@link Kind#UNSUPPORTED} say anything about that peer's state.
 * Immutable.
 *
 * @param <R> the response
 */
public final class PeerOutcome<R> {
    private final PeerId peer;
    private final @Nullable R response;
    private final @Nullable ClusterException failure;

    /** The four outcomes. */
    public enum Kind {
        /** The peer sent a valid response. */
        ANSWERED,
        /** The peer runs IPFS Cluster, or the bundle that answers is stopped. */
        UNSUPPORTED,
        /** The peer is offline, was silent for the timeout, or does not trust this one. It may have acted on the request. */
        UNREACHABLE,
        /** The peer's handler failed, or its response is invalid. */
        FAILED
    }

    PeerOutcome(PeerId peer, @Nullable R response, @Nullable Throwable failure) {
        this.peer = peer;
        this.response = response;
        this.failure = failure == null ? null : ClusterException.of(failure);
    }

    /** The peer that was asked. */
    public PeerId peer() {
        return peer;
    }

    /** Which outcome this is. */
    public Kind kind() {
        if (failure == null) {
            return Kind.ANSWERED;
        }
        if (failure.code() == ErrorCode.NOT_SUPPORTED) {
            return Kind.UNSUPPORTED;
        }
        return failure instanceof QueryFailedException || !failure.code().retryable() ? Kind.FAILED : Kind.UNREACHABLE;
    }

    /** Whether the peer is unreachable or failed, so that nothing may be concluded about it. */
    public boolean isUnknown() {
        return failure != null && kind() != Kind.UNSUPPORTED;
    }

    /** The response, if the peer answered. */
    public Optional<R> response() {
        return Optional.ofNullable(response);
    }

    /**
     * The response.
     *
     * @throws ClusterException the failure, if the peer did not answer
     */
    public R orThrow() {
        if (failure != null) {
            throw failure;
        }
        return Objects.requireNonNull(response);
    }

    /** Why the peer did not answer; empty if it did. */
    public String error() {
        return failure == null ? "" : failure.getMessage();
    }
}
