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
package org.pinion.access.requests;

import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guard;
import org.pinion.toolkit.internal.GuardMemory;
import org.pinion.toolkit.internal.TrashQuota;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/** The guard {@code quota}, which is in use while the cluster has any quota. Any thread. */
final class QuotaGuard implements Guard, ByteQuotas, TrashQuota {
    /** Only the keys matter, so an unreadable quota counts too. */
    private static final Table<String> QUOTAS = Table.of("quotas", RowCodec.TEXT);

    private final Quotas quotas;
    private volatile Guard.Use use = Guard.Use.UNKNOWN;
    private volatile Runnable listener = () -> {};

    private QuotaGuard(Quotas quotas) {
        this.quotas = quotas;
    }

    /** Provides the guard until the parts are closed. */
    static void provide(Quotas quotas, Parts parts, Executors executors) {
        QuotaGuard guard = new QuotaGuard(quotas);
        TableRows<String> rows = QUOTAS.open(parts);
        Job job = Job.define("quotas.guard", JobScope.EVERY_PEER, parts, executors)
                .needs(rows.storage())
                .build(run -> {
                    guard.use = rows.isEmpty() ? Guard.Use.UNUSED : Guard.Use.IN_USE;
                    guard.listener.run();
                    return Next.IDLE;
                });
        rows.listen(user -> job.wake());
        job.wake();
        parts.provide(Guard.class, guard);
    }

    @Override
    public String name() {
        return GuardMemory.QUOTA;
    }

    @Override
    public Set<Guard.Aspect> aspects() {
        return Set.of(Guard.Aspect.ALLOWANCE);
    }

    @Override
    public Guard.Use use() {
        return use;
    }

    @Override
    public void listen(Runnable useChanged) {
        listener = useChanged;
    }

    @Override
    public Optional<ByteQuotas.Allowance> allowance(String user) {
        return quotas.allowance(user);
    }

    @Override
    public void admit(String user, long bytes, Runnable write) {
        quotas.admit(user, bytes, write);
    }

    @Override
    public void requireRoomInTrash(String user, @Nullable Cid content) {
        quotas.requireRoomInTrash(user, quotas.of(user), content);
    }
}
