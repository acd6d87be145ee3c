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
package org.pinion.itests.bench;

import java.util.List;

/** What {@link ContentBench} measures, from the system properties {@code content.*}. */
final class ContentOptions {
    private static final List<String> ALL_ROWS = List.of("large", "files", "download", "requests", "kubo", "shaped");

    /** The rows, separated by commas. */
    static final List<String> ROWS = choice("content.rows", ALL_ROWS);

    /** The implementations, separated by commas. */
    static final List<String> SIDES = choice("content.sides", List.of("reference", "pinion"));

    /** The size of the file in the rows {@code large} and {@code download}. */
    static final int MEGABYTES = Integer.getInteger("content.megabytes", 512);

    /** The number of small files in the rows {@code files} and {@code requests}. */
    static final int FILES = Integer.getInteger("content.files", 5_000);

    /** The size of the file in the row {@code kubo}. */
    static final int KUBO_MEGABYTES = Integer.getInteger("content.kubo.megabytes", 256);

    /** The size of the file in the row {@code shaped}. */
    static final int SHAPED_MEGABYTES = Integer.getInteger("content.shaped.megabytes", 64);

    /** How long {@code wrk} runs, once to warm up and once to measure. */
    static final int WRK_SECONDS = Integer.getInteger("content.seconds", 5);

    /** Whether the machine's limits are measured. */
    static final boolean LIMITS = Boolean.parseBoolean(System.getProperty("content.limits", "true"));

    /** More options for {@code ipfs-cluster-ctl add}, separated by commas, such as {@code --local}. */
    static final List<String> ADD_OPTIONS = list("content.add", List.of());

    private ContentOptions() {}

    /** How often a row is measured. */
    static int rounds(int byDefault) {
        return Integer.getInteger("content.rounds", byDefault);
    }

    private static List<String> list(String name, List<String> byDefault) {
        String value = System.getProperty(name, "");
        return value.isEmpty() ? byDefault : List.of(value.split(",", -1));
    }

    /** The words of a system property, which must be among {@code all}; all of them if it is not set. */
    static List<String> choice(String name, List<String> all) {
        List<String> chosen = list(name, all);
        if (!all.containsAll(chosen)) {
            throw new IllegalArgumentException(name + " is " + chosen + "; choose among " + all);
        }
        return chosen;
    }
}
