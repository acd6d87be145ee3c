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

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The system properties of {@link ScaleBench}. */
final class ScaleOptions {
    /** Keeps the loaded peers for later runs. By default they are deleted. */
    static final Optional<Path> FOLDER = Optional.ofNullable(System.getProperty("scale.folder"))
            .map(Path::of)
            .map(Path::toAbsolutePath);

    /** The last pins of a load go through the REST API, at several times the CPU time of the others. */
    static final int ONLINE_PINS = Integer.getInteger("scale.online.pins", 1000);

    /** The sizes of the pin set in the part {@code growth}. */
    static final List<Integer> GROWTH_PINS = Stream.of(
                    System.getProperty("scale.growth.pins", "100000,1000000").split(",", -1))
            .map(Integer::valueOf)
            .toList();

    /** The interval of all periodic work while a round is measured; 0 omits the round. */
    static final Duration ROUND = Duration.ofSeconds(Integer.getInteger("scale.round.seconds", 60));

    /** A restart is watched for at least this long, because some jobs begin a minute after the start. */
    static final Duration RESTART = Duration.ofSeconds(Integer.getInteger("scale.restart.seconds", 90));

    /** After this time the run goes on with peers that are not quiet, and the table says so. */
    static final Duration QUIET_LIMIT = Duration.ofSeconds(Integer.getInteger("scale.quiet.seconds", 600));

    /** The pins of the part {@code large}; each has two blocks. */
    static final int LARGE_PINS = Integer.getInteger("scale.large.pins", 10_000_000);

    static final int CATALOGUE_TERABYTES = Integer.getInteger("scale.catalogue.terabytes", 100);

    /** The number of starts whose median is compared with an empty peer's. */
    static final int STARTS = Integer.getInteger("scale.starts", 3);

    /** The pins that each round of the part {@code moves} adds and moves. */
    static final int MOVED_PINS = Integer.getInteger("scale.moves.pins", 10_000);

    /** The overwrites and deletions of the part {@code history}. */
    static final int HISTORY_CHANGES = Integer.getInteger("scale.history.changes", 200_000);

    /** So many of them go through the S3 API. The others are only records, which are written into the store of one peer. */
    static final int HISTORY_ONLINE = Integer.getInteger("scale.history.online", 10_000);

    static final int HISTORY_KEYS = Integer.getInteger("scale.history.keys", 1000);

    /** The time between the deletion of the last end and the count. */
    static final Duration HISTORY_SETTLING =
            Duration.ofSeconds(Integer.getInteger("scale.history.settle.seconds", 150));

    /** The sizes of the bucket in the part {@code objects}, each above 1,000. */
    static final List<Integer> OBJECTS = Stream.of(
                    System.getProperty("scale.objects", "100000,1000000").split(",", -1))
            .map(Integer::valueOf)
            .toList();

    static final int OBJECT_PUTS = Integer.getInteger("scale.objects.puts", 1000);

    /** It stands in for an hour. The sweep looks at its logs and its schedule every minute, and has no other timer. */
    static final Duration OBJECT_IDLING = Duration.ofSeconds(Integer.getInteger("scale.objects.idle.seconds", 120));

    static final Duration SOAK = Duration.ofMinutes(Integer.getInteger("scale.soak.minutes", 60));

    /** The steps of {@link MixedLoad} in a second. */
    static final int SOAK_RATE = Integer.getInteger("scale.soak.rate", 3);

    /** The number of files that the soak keeps pinned. */
    static final int SOAK_FILES = Integer.getInteger("scale.soak.files", 1000);

    private ScaleOptions() {}
}
