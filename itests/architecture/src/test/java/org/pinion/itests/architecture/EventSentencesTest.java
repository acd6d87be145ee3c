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
package org.pinion.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.common.EventSentences;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.events.Event;

/** Every event that the sources create has a message of its own, or a type for which {@link EventSentences} has a sentence. */
class EventSentencesTest {
    private static final Cid CID = Cid.parse("bafkqaaa");
    private static final PeerId PEER = PeerId.parse("12D3KooWGuqejmiB77fdqcF6L6PHUT93tZzCXSQ1b4HdRBUQuM8F");

    /** A call of the constructor up to its fields: the start of a map with a message, or a variable. */
    private static final Pattern CREATION =
            Pattern.compile("new Event\\([^,]+,\\s*(?:(Map\\.of\\((?:(?!new Event)[^;])*?\"message\",)|(\\w+))");

    private static final Pattern LITERAL = Pattern.compile("\"([a-z_.]+)\"");

    @Test
    void everyTypeIsASentence() throws IOException {
        Set<String> types = new TreeSet<>();
        for (Path file : sources()) {
            String source = Files.readString(file);
            if (CREATION.matcher(source).results().anyMatch(creation -> !hasMessage(creation, source))) {
                List<String> named = LITERAL.matcher(source)
                        .results()
                        .map(literal -> literal.group(1))
                        .filter(text -> Event.isType(text) && !text.startsWith("org."))
                        .toList();
                assertThat(named)
                        .as("the types of the events without a message in " + file)
                        .isNotEmpty();
                types.addAll(named);
            }
        }
        assertThat(types).containsAll(Event.BUILT_IN_TYPES).contains("request.added");
        for (String type : types) {
            for (TrackerStatus status : TrackerStatus.values()) {
                Map<String, Object> fields = Map.of(
                        "pin",
                        Pin.of(CID, PinOptions.builder().build()),
                        "cid",
                        CID,
                        "peer",
                        PEER,
                        "user",
                        "ada",
                        "status",
                        status.text(),
                        "alert",
                        alert("ping", 1));
                assertThat(EventSentences.of(new Event(type, fields)))
                        .as(type + " needs the field \"message\", or a sentence in EventSentences")
                        .matches("(" + CID + "|" + PEER + "|user ada)( \\p{Alnum}+)+");
            }
        }
    }

    @Test
    void alertsSayWhatHappened() {
        assertThat(Stream.of(alert("ping", 1), alert("freespace", 1), alert("disk-failed", 0))
                        .map(alert -> EventSentences.of(new Event("alert", Map.of("alert", alert)))))
                .containsExactly(
                        PEER + " is unreachable",
                        PEER + " stopped reporting the metric freespace",
                        PEER + " has a problem: a disk failed");
    }

    @Test
    void anEventWithoutFieldsIsStillASentence() {
        assertThat(EventSentences.of(new Event("peer_up", Map.of()))).isEqualTo("an unknown peer connected");
        assertThat(EventSentences.of(new Event("bell.rang", Map.of()))).isEqualTo("a bundle reported bell.rang");
    }

    private static Alert alert(String name, long lifetimeNanos) {
        return new Alert(new Metric(name, PEER, "a disk failed", 7 + lifetimeNanos, true, 0, false, 7), Instant.EPOCH);
    }

    private static boolean hasMessage(MatchResult creation, String source) {
        return creation.group(1) != null || source.contains(creation.group(2) + ".put(\"message\",");
    }

    private static List<Path> sources() throws IOException {
        List<Path> all = new ArrayList<>();
        for (Bundles.Row bundle : Bundles.rows()) {
            if (Files.isDirectory(bundle.sources())) {
                try (Stream<Path> files = Files.walk(bundle.sources())) {
                    files.filter(file -> file.toString().endsWith(".java")).forEach(all::add);
                }
            }
        }
        return all;
    }
}
