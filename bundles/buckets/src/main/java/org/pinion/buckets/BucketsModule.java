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
package org.pinion.buckets;

import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.guard.Guards;

/** The parts of this bundle. Thread-safe. */
record BucketsModule(
        BucketTables tables,
        VersionCommits commits,
        BucketSettings settings,
        DefaultCopies copies,
        PublicAccess access,
        BucketUsage usage,
        VersionWriter writer,
        DagAssembly assembly,
        Part<Pinset> pinset,
        Executors executors) {
    static BucketsModule start(Parts parts, Executors executors) {
        BucketTables tables = BucketTables.open(parts);
        VersionCommits commits =
                new VersionCommits(tables, new ObjectPins(tables, parts.of(PinOwners.class)), executors);
        BucketSettings settings = new BucketSettings(tables);

        BucketUsage usage = new BucketUsage(tables);
        DefaultCopies copies = new DefaultCopies(tables, parts);
        VersionWriter writer = new VersionWriter(commits, copies, new Guards(parts), parts);
        usage.start(parts, executors);
        copies.start(parts, executors);
        new BucketSweep(commits, parts).start();
        parts.provide(UsageSource.class, usage);
        BucketsModule module = new BucketsModule(
                tables,
                commits,
                settings,
                copies,
                new PublicAccess(settings, parts.of(LocalPrivacy.class), parts.of(AuditLog.class)),
                usage,
                writer,
                new DagAssembly(parts, executors),
                parts.of(Pinset.class),
                executors);
        parts.provide(ClaimKind.class, new ObjectKind(module, parts.of(Claims.class)));
        return module;
    }
}
