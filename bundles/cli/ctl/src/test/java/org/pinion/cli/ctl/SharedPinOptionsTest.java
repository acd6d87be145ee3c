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
package org.pinion.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.client.catalogue.Catalogue;
import org.pinion.client.command.Option;
import org.pinion.client.pin.PinFlags;

/** The options that the commands share which make or change a pin. */
class SharedPinOptionsTest {
    @AutoClose
    private final Bench bench = new Bench();

    @ParameterizedTest
    @ValueSource(strings = {"add", "pin add", "publish"})
    void commandsThatPinHaveTheSameOptions(String path) {
        List<String> shared = PinFlags.common().stream()
                .flatMap(option -> option.names().stream())
                .filter(name -> !(path.equals("publish") && name.equals("expire-in")))
                .toList();
        assertThat(Catalogue.all().stream()
                        .filter(command -> command.path().equals(path))
                        .flatMap(command -> command.options().stream()))
                .flatMap(Option::names)
                .doesNotHaveDuplicates()
                .containsAll(shared)
                .contains("wait", "wait-timeout", "wt", "quiet", "q");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "add --merge FILE",
                "pin add --merge bafkqaaa",
                "pin set --name a bafkqaaa",
                "add --preserve-mode FILE",
                "pin rm --dry-run --file FILE"
            })
    void aPeerThatWouldIgnoreAnOptionGetsNoWrite(String line, @TempDir Path folder) throws IOException {
        Path file = Files.writeString(folder.resolve("list.txt"), "bafkqaaa\n");
        String[] words = Stream.of(line.split(" "))
                .map(word -> word.replace("FILE", file.toString()))
                .toArray(String[]::new);
        for (String version : List.of("1.1.6", "1.1.6+pinion.0.4.0")) {
            assertThat(bench.runs(version).run(words)).isEqualTo(2);
            assertThat(bench.out).contains("nothing was changed");
        }
        assertThat(bench.requests).containsOnly("GET /version");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "pin set bafkqaaa",
                "pin set --name= bafkqaaa",
                "pin set --name a",
                "pin set --clear colour bafkqaaa"
            })
    void pinSetRefusesWhatWouldChangeNothing(String line) {
        assertThat(bench.run(line.split(" "))).isEqualTo(1);
        assertThat(bench.requests).isEmpty();
    }

    @Test
    void replacedOptionsGoToStandardErrorAsText() {
        bench.answer(
                "POST /pins/ipfs/bafkqaaa",
                "{\"replaced\":{\"name\":\"a\\u001b[2J\",\"meta-Key\":\"v\"},\"cid\":\"bafkqaaa\"}");
        assertThat(bench.run("pin", "add", "-q", "bafkqaaa")).isZero();
        assertThat(bench.out).isEqualTo("bafkqaaa\n");
        assertThat(bench.err).contains("name: a", "metadata: Key=v", "--merge").doesNotContain("\u001b");
    }
}
