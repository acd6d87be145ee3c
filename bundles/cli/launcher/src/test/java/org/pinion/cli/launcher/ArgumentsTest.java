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
package org.pinion.cli.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

class ArgumentsTest {
    private final Arguments arguments = new Arguments(new CommandLine(CommandSpec.create()
            .addOption(OptionSpec.builder("-f").type(boolean.class).build())
            .addOption(OptionSpec.builder("-d").type(boolean.class).build())
            .addOption(OptionSpec.builder("-c").type(String.class).build())
            .addOption(OptionSpec.builder("--df").type(boolean.class).build())));

    @Test
    void combinedLettersAreSeparatedUnlessTheyNameALongOption() {
        assertThat(arguments.normal("-fd", "-fc=x", "-df", "-cf", "-fx", "--", "-fd"))
                .containsExactly("-f", "-d", "-f", "-c", "x", "--df", "-cf", "-fx", "--", "-fd");
    }
}
