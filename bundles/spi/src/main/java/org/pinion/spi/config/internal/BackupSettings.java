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
package org.pinion.spi.config.internal;

import java.time.Duration;

/**
 * When copies of the pin set are made.
 *
 * @param interval time between two; zero = none are made
 * @param keep how many are kept, 1 or more
 * @param folder where they are, below the peer's folder unless absolute
 */
public record BackupSettings(Duration interval, int keep, String folder) {
    /** No copies. */
    public static final BackupSettings NONE = new BackupSettings(Duration.ZERO, 1, "backups");

    public BackupSettings {
        if (interval.isNegative() || keep < 1) {
            throw new IllegalArgumentException(
                    "backups need an interval of 0s or more and keep 1 or more: " + interval + ", " + keep);
        }
    }
}
