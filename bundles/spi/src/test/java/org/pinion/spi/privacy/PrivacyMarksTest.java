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
package org.pinion.spi.privacy;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class PrivacyMarksTest {
    private static final Privacy SWARM = Privacy.ofSwarm(Privacy.fingerprint("ab".repeat(32)));
    private static final String PRIVATE = PrivacyMarks.mark(Privacy.PRIVATE, "1");

    @TempDir
    Path folder;

    @Test
    void marksAreReadAsTheyWereWritten() throws IOException {
        PrivacyMarks marks = new PrivacyMarks(Set.of(PrivacyMarks.mark(SWARM, "2")), Set.of(PRIVATE));
        assertThat(PrivacyMarks.read(folder)).isEqualTo(PrivacyMarks.NONE);

        marks.write(folder);

        assertThat(PrivacyMarks.read(folder)).isEqualTo(marks);
        assertThat(marks.required()).isEqualTo(SWARM);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "\0\0\0\0", "released private/1\npriv", "sealed/1"})
    void aDamagedOrUnknownMarkIsPrivate(String text) throws IOException {
        Files.writeString(folder.resolve(PrivacyMarks.FILE), text);

        assertThat(PrivacyMarks.read(folder).required()).isEqualTo(Privacy.PRIVATE);
        assertThat(PrivacyMarks.read(folder)).isEqualTo(PrivacyMarks.read(folder));
    }

    @Test
    void theStricterOfTwoPlacesDecides() {
        PrivacyMarks live = new PrivacyMarks(Set.of(PRIVATE), Set.of());
        PrivacyMarks released = live.releasing(Set.of(PRIVATE));

        assertThat(released.required()).isEqualTo(Privacy.PUBLIC);
        assertThat(List.of(live.and(released), released.and(live))).containsOnly(live);
        assertThat(released.adopting(Set.of(PRIVATE))).isEqualTo(released);
    }

    @Test
    void twoSwarmsHaveOnlyTheMembersInCommon() {
        Privacy other = Privacy.ofSwarm(Privacy.fingerprint("cd".repeat(32)));

        assertThat(SWARM.and(other)).isEqualTo(Privacy.PRIVATE);
        assertThat(SWARM.protects(other)).isFalse();
        assertThat(Privacy.PUBLIC.and(SWARM)).isEqualTo(SWARM);
        assertThat(Privacy.fingerprint("AB".repeat(32))).isEqualTo(SWARM.swarm());
    }
}
