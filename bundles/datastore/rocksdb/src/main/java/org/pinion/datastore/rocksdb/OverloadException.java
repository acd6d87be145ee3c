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

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** A call failed because the process lacks a file descriptor or a thread. It says nothing about the disk or the file. */
final class OverloadException extends IOException {
    private static final long serialVersionUID = 1L;

    /** Fewer free descriptors than this may have been none a moment ago. */
    private static final int SPARE_DESCRIPTORS = 16;

    OverloadException(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** Java has no error numbers, and its messages are in the system's language, so this tries to open a file of the runtime. */
    static boolean lacksDescriptors() {
        File control = new File(System.getProperty("java.home"), "lib/modules");
        return control.canRead() && !opens(control, SPARE_DESCRIPTORS);
    }

    private static boolean opens(File file, int times) {
        try (FileInputStream in = new FileInputStream(file)) {
            return in.getFD().valid() && (times == 1 || opens(file, times - 1));
        } catch (IOException e) {
            return false;
        }
    }
}
