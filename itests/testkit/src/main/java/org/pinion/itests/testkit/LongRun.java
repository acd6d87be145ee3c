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
package org.pinion.itests.testkit;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

/** Lets a test do more under {@code ./pinion test --long}. A test that runs only then is a {@link LongTest}. */
public final class LongRun {
    static final String PROPERTY = "pinion.long";
    static final String SKIP_REASON = "./pinion test --long runs it";

    private LongRun() {}

    /** Whether this is a long run. */
    public static boolean isOn() {
        return Boolean.getBoolean(PROPERTY);
    }

    /** Skips a case of a parameterized test unless it is one of the usual ones, or this is a long run. */
    public static void requireUnless(boolean isUsualCase) {
        assumeTrue(isUsualCase || isOn(), SKIP_REASON);
    }
}
