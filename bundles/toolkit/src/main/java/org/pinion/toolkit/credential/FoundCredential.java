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
package org.pinion.toolkit.credential;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.table.TableReader;
import org.pinion.toolkit.table.TableRows;

/**
 * A credential that a request has named, valid or not. Check the request's secret first, so that only its holder learns why it is refused.
 * For one request.
 *
 * @param <R> the rows
 */
public final class FoundCredential<R> {
    private final R row;
    private final CredentialTerms terms;
    private final boolean revoked;
    private final @Nullable RecordReader barrier;

    FoundCredential(R row, CredentialTerms terms, boolean revoked, @Nullable RecordReader barrier) {
        this.row = row;
        this.terms = terms;
        this.revoked = revoked;
        this.barrier = barrier;
    }

    /** Its row. */
    public R row() {
        return row;
    }

    /** Whether it or its parent has been revoked, or it has ended with its user. */
    public boolean isRevoked() {
        return revoked;
    }

    /** Whether it is neither revoked nor expired. */
    public boolean isValid(Instant now) {
        return !revoked && !terms.isExpired(now);
    }

    /**
     * Returns the caller with the credential's {@linkplain CredentialTerms terms}, by which it can be checked again.
     *
     * @throws ClusterException {@code UNAUTHORIZED} unless the credential is valid
     */
    public Caller authorize(Caller caller, Instant now) {
        if (!isValid(now)) {
            throw new ClusterException(
                    ErrorCode.UNAUTHORIZED,
                    "the " + caller.credential() + (revoked ? " has been revoked" : " expired at " + terms.expires())
                            + "; ask an administrator for a new one");
        }
        return terms.attachTo(caller);
    }

    /** Reads a table from where the credential was read, which is the other members if this peer has not stored it. */
    public <T> TableReader<T> read(TableRows<T> rows) {
        return read(rows, barrier);
    }

    static <T> TableReader<T> read(TableRows<T> rows, @Nullable RecordReader barrier) {
        return barrier == null ? rows : rows.through(barrier);
    }
}
