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
package org.pinion.spi.datastore.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class IoCauseTest {
    @ParameterizedTest
    @CsvSource({
        "No space left on device,NO_SPACE",
        "Disk quota exceeded,QUOTA",
        "Read-only file system,READ_ONLY",
        "Too many open files in system,NO_DESCRIPTORS",
        "lib.so: failed to map segment from shared object,NO_EXEC",
        "Input/output error,OTHER"
    })
    void theCauseIsFoundBehindAWrapper(String message, IoCause expected) {
        assertThat(IoCause.of(new IOException("sync failed", new IOException(message))))
                .isEqualTo(expected);
    }

    /** Linux refuses to fsync this device, with EINVAL. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void aFailedFsyncKeepsTheReasonOfTheSystem() throws IOException {
        Path device = Path.of("/dev/null");
        try (RandomAccessFile file = new RandomAccessFile(device.toFile(), "rw")) {
            assertThatThrownBy(() -> DurableFiles.sync(file, device))
                    .isInstanceOf(IOException.class)
                    .hasMessageNotContaining("sync failed");
        }
    }
}
