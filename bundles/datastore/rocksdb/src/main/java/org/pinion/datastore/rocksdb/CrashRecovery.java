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
package org.pinion.datastore.rocksdb;

import java.util.Objects;
import org.pinion.datastore.rocksdb.SegmentRows.Member;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Drops the blocks whose rows survived a crash although their bytes were not fsynced. It can be interrupted at any point. */
final class CrashRecovery {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.datastore.rocksdb");
    private static final int DROPPED_AT_ONCE = 4096;

    private CrashRecovery() {}

    static void run(BlockFiles files) {
        SegmentCatalog catalog = files.catalog();
        for (Segment segment : catalog.all()) {
            if (segment.isOpen()) {
                try {
                    dropUnsyncedBlocks(files, segment);
                    catalog.update(segment.number(), entry -> entry.withState(Segment.State.SEALED));
                } catch (ClusterException e) {
                    // A full disk must not keep the peer from starting. The blocks read as damaged instead.
                    LOG.warn(
                            "the unsynced blocks of segment {} were not dropped: {}", segment.number(), e.getMessage());
                    catalog.remember(Objects.requireNonNull(catalog.get(segment.number()))
                            .withState(Segment.State.SEALED));
                }
            }
        }
    }

    private static void dropUnsyncedBlocks(BlockFiles files, Segment segment) {
        try (Cursor<Member> members = CorruptDataException.skipIn(
                SegmentRows.membersBehind(files.catalog().rows(), segment.number(), segment.durable()))) {
            Member member = members.next();
            while (member != null) {
                try (IndexEdit edit = new IndexEdit(files.catalog(), Purpose.MAKING_ROOM)) {
                    for (int i = 0; member != null && i < DROPPED_AT_ONCE; i++) {
                        if (files.mayBeCurrent(member)) {
                            edit.batch().delete(PackRows.PLACES, member.key());
                        }
                        edit.removeMember(member);
                        member = members.next();
                    }
                    edit.commit(Durability.LATER);
                }
            }
        }
    }
}
