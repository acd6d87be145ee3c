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
package org.pinion.itests.acceptance;

import java.util.stream.Collectors;
import org.pinion.itests.testkit.Program;

/** The output of {@code ipfs-cluster-ctl id}, for comparisons between two runs. */
final class IdOutput {
    private IdOutput() {}

    /** Leaves out the peer's problems, because one that an earlier class has caused on a shared peer can end between the runs. */
    static String of(Program.Result result) {
        return result.expectSuccess()
                .lines()
                .filter(line -> !line.startsWith("  > PROBLEM: "))
                .collect(Collectors.joining("\n"));
    }
}
