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
package org.pinion.consensus.raft.log;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.raft.log.SegmentScanner.Tail;
import org.pinion.ipld.multiformats.Varint;

public class SegmentScannerTest {

    private static final int PAGE = 4096;

    /** A framed entry with a valid checksum. */
    public static byte[] entry(int contentBytes) {
        byte[] content = new byte[contentBytes];
        Arrays.fill(content, (byte) 'x');
        content[0] = 0x08;
        byte[] length = Varint.encode(contentBytes);
        ByteBuffer entry = ByteBuffer.allocate(length.length + contentBytes + 4)
                .put(length)
                .put(content);
        CRC32C checksum = new CRC32C();
        checksum.update(entry.array(), 0, entry.position());
        return entry.putInt((int) checksum.getValue()).array();
    }

    private static byte[] segment(int entries, int contentBytes) {
        ByteBuffer segment = ByteBuffer.allocate(entries * (contentBytes + 8) + 2 * PAGE);
        segment.put("RaftLog1".getBytes(StandardCharsets.US_ASCII));
        IntStream.range(0, entries).forEach(i -> segment.put(entry(contentBytes)));
        return segment.array();
    }

    @Test
    void everySubsetOfThePagesOfTheLastWriteLeavesTheEarlierEntries() {
        byte[] whole = segment(8, 3000);
        int written = SegmentScanner.scan(segment(2, 3000)).end();
        int pages = SegmentScanner.scan(whole).end() / PAGE;
        for (int lost = 1; lost < 1 << pages; lost++) {
            byte[] torn = whole.clone();
            for (int page = 1; page <= pages; page++) {
                if ((lost >> (page - 1) & 1) == 1) {
                    Arrays.fill(torn, Math.max(written, page * PAGE), (page + 1) * PAGE, (byte) 0);
                }
            }
            SegmentScanner.Scan scan = SegmentScanner.scan(torn);
            assertThat(scan.tail()).as("lost pages %s", lost).isNotEqualTo(Tail.DAMAGED);
            assertThat(scan.entries()).isBetween(2, 7);
            assertThat(SegmentScanner.scan(Arrays.copyOf(torn, scan.end())).tail())
                    .isEqualTo(Tail.CLEAN);
        }
    }

    @Test
    void aFileThatEndsAnywhereIsNotDamaged() {
        byte[] whole = segment(2, 200);
        for (int length = 0; length < SegmentScanner.scan(whole).end(); length++) {
            assertThat(SegmentScanner.scan(Arrays.copyOf(whole, length)).tail())
                    .as("%s bytes", length)
                    .isNotEqualTo(Tail.DAMAGED);
        }
    }

    @Test
    void aFlippedBitBeforeTheLastEntryIsDamageAlsoInALength() {
        byte[] whole = segment(3, 150);
        for (int bit = 0; bit < SegmentScanner.scan(segment(2, 150)).end() * 8; bit++) {
            byte[] flipped = whole.clone();
            flipped[bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(SegmentScanner.scan(flipped).tail()).as("bit %s", bit).isEqualTo(Tail.DAMAGED);
        }
    }

    @Test
    void aZeroedPageBeforeMoreEntriesThanOneWriteHoldsIsDamage() {
        byte[] log = segment(SegmentScanner.MAX_UNSYNCED_ENTRIES + 20, 1000);
        Arrays.fill(log, PAGE, 2 * PAGE, (byte) 0);

        assertThat(SegmentScanner.scan(log).tail()).isEqualTo(Tail.DAMAGED);
    }
}
