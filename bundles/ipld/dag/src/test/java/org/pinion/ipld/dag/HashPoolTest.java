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
package org.pinion.ipld.dag;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.RejectedExecutionException;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.unixfs.FileAttributes;
import org.pinion.ipld.dag.unixfs.FileImporter;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.dag.unixfs.Layout;

class HashPoolTest {
    private static final int CHUNK = 256 << 10;

    @Test
    void anImportHasTheSameBlocksWhetherTheExecutorWorksRefusesOrDropsTasks() throws IOException {
        Executor refusing = task -> {
            throw new RejectedExecutionException("full");
        };
        Random random = new Random(75);
        for (int round = 0; round < 24; round++) {
            byte[] content = new byte[random.nextInt(1 << (15 + round % 6))];
            random.nextBytes(content);
            ImportOptions options = ImportOptions.DEFAULT
                    .withChunker(random.nextBoolean() ? "size-40000" : "rabin-16000-40000-80000")
                    .withLayout(random.nextBoolean() ? Layout.BALANCED : Layout.TRICKLE)
                    .withRawLeaves(random.nextBoolean())
                    .withMaxLinks(3);
            FileAttributes attributes = random.nextBoolean() ? FileAttributes.NONE : new FileAttributes(0640, null);
            List<String> expected = blocks(content, attributes, options, HashPool.NONE);

            for (Executor executor : List.<Executor>of(ForkJoinPool.commonPool(), refusing, task -> {})) {
                assertThat(blocks(content, attributes, options, new HashPool(executor, 4)))
                        .isEqualTo(expected);
            }
        }
    }

    private static List<String> blocks(byte[] content, FileAttributes attributes, ImportOptions options, HashPool pool)
            throws IOException {
        List<String> blocks = new ArrayList<>();
        FileImporter.addFile(
                new ByteArrayInputStream(content),
                attributes,
                options,
                (block, bytes) -> blocks.add(block.cid() + " " + bytes),
                pool);
        return blocks;
    }

    @Test
    void anImportSubmitsABoundedWindowOfChunksBeforeItNeedsTheFirst() throws IOException {
        List<Runnable> tasks = new ArrayList<>();
        List<Integer> submitted = new ArrayList<>();

        FileImporter.addFile(
                new ByteArrayInputStream(new byte[10 * CHUNK]),
                FileAttributes.NONE,
                ImportOptions.DEFAULT,
                (block, bytes) -> submitted.add(tasks.size()),
                new HashPool(tasks::add, 64));

        assertThat(submitted).startsWith(8, 9, 10, 10);
    }

    @Test
    void theReaderGetsTheExceptionOfATask() {
        IllegalStateException failure = new IllegalStateException("no match");
        HashPool.Task<String> task = new HashPool(Runnable::run, 2).submit(CHUNK, () -> {
            throw failure;
        });

        assertThatThrownBy(task::join).isSameAs(failure);
    }
}
