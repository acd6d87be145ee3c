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
package org.pinion.cli.shell.transport;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class BytePipeTest {
    @Test
    void closingReleasesAWriterAlthoughNoWorkerIsFree() {
        List<Runnable> queuedTasks = new ArrayList<>();
        BytePipe pipe = new BytePipe(queuedTasks::add);
        CompletableFuture<Void> write = pipe.write(new byte[1 << 20]);
        assertThat(write).isNotDone();

        pipe.abort();

        assertThat(write).isCompletedExceptionally();
        assertThat(queuedTasks).isEmpty();
    }
}
