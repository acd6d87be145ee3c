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
package org.pinion.cluster.common;

import java.util.List;
import org.pinion.spi.health.Problem;
import org.pinion.spi.pintracker.PinErrors;

/** Reduces the problems that one cause raises in several components to one. */
final class ProblemCauses {
    private static final List<String> BY_SEVERITY = List.of(
            ProblemCodes.DISK_FULL,
            "ipfs-full",
            "high-water-reached",
            "disk-low",
            "ipfs-above-watermark",
            "high-water-near");

    private ProblemCauses() {}

    static void reduce(List<Problem> problems) {
        reduceLackOfSpace(problems);
        reduceFailedDisk(problems);
    }

    /** The text of the damage is kept, because it tells how far the repair is. */
    private static void reduceFailedDisk(List<Problem> problems) {
        List<String> codes = problems.stream().map(Problem::code).toList();
        int disk = codes.indexOf("disk-failed");
        int damage = codes.indexOf("ipfs-damaged");
        if (disk >= 0 && damage >= 0) {
            Problem cause = problems.get(disk);
            problems.set(
                    disk,
                    new Problem(
                            cause.code(),
                            cause.text() + "; " + problems.get(damage).text(),
                            cause.since()));
            problems.remove(damage);
        }
    }

    /** Removes the milder problems of space and, if the disk is full, those that only quote a write that it has refused. */
    private static void reduceLackOfSpace(List<Problem> problems) {
        BY_SEVERITY.stream()
                .filter(code ->
                        problems.stream().anyMatch(problem -> problem.code().equals(code)))
                .findFirst()
                .ifPresent(cause ->
                        problems.removeIf(problem -> !problem.code().equals(cause) && follows(problem, cause)));
    }

    private static boolean follows(Problem problem, String cause) {
        return BY_SEVERITY.contains(problem.code())
                || (cause.equals(ProblemCodes.DISK_FULL) && problem.text().contains(PinErrors.DISK_FULL + ":"));
    }
}
