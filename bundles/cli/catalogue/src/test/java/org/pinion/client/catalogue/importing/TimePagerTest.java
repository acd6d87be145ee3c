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
package org.pinion.client.catalogue.importing;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.client.catalogue.importing.PagedList.Entry;

class TimePagerTest {
    private static final Instant START = Instant.parse("2026-01-01T12:00:00Z");
    private static final int SEEDS = Integer.getInteger("pager.seeds", 5000);

    /** What a service makes of {@code before} and {@code after}. */
    enum Filter {
        EXCLUSIVE,
        INCLUSIVE,
        WHOLE_SECONDS,
        WHOLE_DAYS,
        EARLY,
        LATE,
        IGNORED,
        REVERSED,
        MATCHES_NOTHING,
        REJECTED
    }

    enum Count {
        MATCHES,
        ALL,
        PAGE,
        CAPPED,
        ZERO,
        TOO_HIGH
    }

    enum Order {
        NEWEST_FIRST,
        OLDEST_FIRST,
        OLDEST_PAGE_REVERSED,
        ARBITRARY,
        UNSTABLE,
        UNSTABLE_TIES
    }

    private static final class Service implements PagedList {
        final List<Entry> all;
        final List<Entry> listed = new ArrayList<>();
        final Filter filter;
        final Count count;
        final Order order;
        int pageSize = 10;
        boolean ignoresLimit;
        boolean ignoresAfter;
        int emptyFromRequest = Integer.MAX_VALUE;
        int requests;

        Service(List<Entry> all, Filter filter, Count count, Order order) {
            this.all = all;
            this.filter = filter;
            this.count = count;
            this.order = order;
        }

        Optional<String> problem() {
            try {
                return TimePager.list(this, listed::add);
            } catch (IOException e) {
                return Optional.of(e.toString());
            }
        }

        @Override
        public Page fetch(int limit, @Nullable Instant before, @Nullable Instant after) throws IOException {
            assertThat(++requests).isLessThan(500);
            if (filter == Filter.REJECTED && (before != null || after != null)) {
                throw new SourceRefusal(400, "unknown parameter");
            }
            List<Entry> matching = ordered().stream()
                    .filter(entry -> requests < emptyFromRequest)
                    .filter(entry -> before == null || passes(entry.created(), before, -1))
                    .filter(entry -> after == null || ignoresAfter || passes(entry.created(), after, 1))
                    .toList();
            int capped = Math.min(pageSize, matching.size());
            List<Entry> page = new ArrayList<>(matching.subList(0, ignoresLimit ? capped : Math.min(limit, capped)));
            if (order == Order.OLDEST_PAGE_REVERSED) {
                Collections.reverse(page);
            }
            int announced = switch (count) {
                case MATCHES -> matching.size();
                case ALL -> all.size();
                case PAGE -> page.size();
                case CAPPED -> capped;
                case ZERO -> 0;
                case TOO_HIGH -> matching.size() + 3;
            };
            return new Page(announced, page);
        }

        private List<Entry> ordered() {
            List<Entry> ordered = new ArrayList<>(all);
            switch (order) {
                case NEWEST_FIRST -> {}
                case OLDEST_FIRST, OLDEST_PAGE_REVERSED -> Collections.reverse(ordered);
                case ARBITRARY -> Collections.shuffle(ordered, new Random(all.size()));
                case UNSTABLE -> Collections.shuffle(ordered, new Random(requests));
                case UNSTABLE_TIES -> {
                    Collections.shuffle(ordered, new Random(requests));
                    ordered.sort(Comparator.comparing(Entry::created).reversed());
                }
            }
            return ordered;
        }

        private boolean passes(Instant created, Instant bound, int side) {
            return switch (filter) {
                case EXCLUSIVE -> side * created.compareTo(bound) > 0;
                case INCLUSIVE -> side * created.compareTo(bound) >= 0;
                case WHOLE_SECONDS -> side * created.compareTo(bound.truncatedTo(ChronoUnit.SECONDS)) > 0;
                case WHOLE_DAYS -> side * created.compareTo(bound.truncatedTo(ChronoUnit.DAYS)) > 0;
                case EARLY -> side * created.compareTo(bound.minusSeconds(3600)) > 0;
                case LATE -> side * created.compareTo(bound.plusSeconds(3600)) > 0;
                case REVERSED -> side * created.compareTo(bound) < 0;
                case IGNORED -> true;
                case MATCHES_NOTHING, REJECTED -> false;
            };
        }
    }

    /** Entries, newest first, of which {@code ties} in a row have the same time. */
    private static List<Entry> entries(int count, int ties, Duration step) {
        return IntStream.range(0, count)
                .mapToObj(i -> new Entry("pin" + i, START.minus(step.multipliedBy(i / ties)), i))
                .toList();
    }

    private static List<Entry> entries(Random random, int maxTies) {
        long stepNanos = pick(random, new Long[] {16L, 1_000_000L, 300_000_000L, 1_000_000_000L, 1_000_000_000_000L});
        List<Entry> all = new ArrayList<>();
        Instant time = START;
        for (int size = random.nextInt(80); all.size() < size; ) {
            time = time.minusNanos(stepNanos * random.nextInt(1, 4));
            for (int ties = random.nextInt(maxTies); ties >= 0; ties--) {
                all.add(new Entry("pin" + all.size(), time, all.size()));
            }
        }
        return all;
    }

    private static <T> T pick(Random random, T[] values) {
        return values[random.nextInt(values.length)];
    }

    @Test
    void howeverAServicePagesEveryEntryIsListedOrTheListIsReported() {
        int losses = 0;
        for (int seed = 0; seed < SEEDS; seed++) {
            Random random = new Random(seed);
            Service service = new Service(
                    entries(random, pick(random, new Integer[] {1, 4, 25})),
                    pick(random, Filter.values()),
                    pick(random, Count.values()),
                    pick(random, Order.values()));
            service.pageSize = random.nextInt(10, 30);
            // With both faults, a service can respond exactly like one that has only its oldest pins.
            service.ignoresLimit = random.nextBoolean() && service.order != Order.OLDEST_PAGE_REVERSED;
            service.ignoresAfter = random.nextInt(4) == 0;
            service.emptyFromRequest = random.nextInt(5) == 0 ? random.nextInt(2, 6) : Integer.MAX_VALUE;

            Optional<String> problem = service.problem();

            if (!new HashSet<>(service.listed).containsAll(service.all)) {
                losses++;
                assertThat(problem)
                        .as("seed %d: %s, %s, %s", seed, service.filter, service.count, service.order)
                        .isPresent();
            }
        }
        assertThat(losses).isGreaterThan(SEEDS / 4);
    }

    @Test
    void aServiceThatPagesCorrectlyIsConfirmedWithoutItsCount() {
        for (int seed = 0; seed < SEEDS / 5; seed++) {
            Random random = new Random(seed);
            Service service = new Service(
                    entries(random, 1),
                    pick(random, new Filter[] {Filter.EXCLUSIVE, Filter.INCLUSIVE}),
                    pick(random, new Count[] {Count.MATCHES, Count.ALL, Count.PAGE, Count.CAPPED, Count.ZERO}),
                    Order.NEWEST_FIRST);
            service.pageSize = random.nextInt(3, 30);
            service.ignoresLimit = random.nextBoolean();
            service.ignoresAfter = random.nextBoolean();

            assertThat(service.problem()).as("seed %d", seed).isEmpty();
            assertThat(service.listed).as("seed %d", seed).isEqualTo(service.all);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "0,1,PT1S,EXCLUSIVE,MATCHES,NEWEST_FIRST",
        "1,1,PT1S,EXCLUSIVE,MATCHES,NEWEST_FIRST",
        "3,3,PT1S,EXCLUSIVE,MATCHES,NEWEST_FIRST",
        "95,7,PT1S,EXCLUSIVE,MATCHES,NEWEST_FIRST",
        "95,10,PT1S,EXCLUSIVE,MATCHES,NEWEST_FIRST",
        "95,3,PT0.001S,EXCLUSIVE,MATCHES,NEWEST_FIRST",
        "95,4,PT0.000000016S,EXCLUSIVE,MATCHES,NEWEST_FIRST",
        "95,3,PT0.3S,EXCLUSIVE,MATCHES,NEWEST_FIRST",
        "95,7,PT1S,INCLUSIVE,MATCHES,NEWEST_FIRST",
        "95,1,PT0.3S,WHOLE_SECONDS,MATCHES,NEWEST_FIRST",
        "95,3,PT1S,EXCLUSIVE,PAGE,NEWEST_FIRST",
        "8,4,PT1S,INCLUSIVE,MATCHES,ARBITRARY",
        "10,1,PT1S,EXCLUSIVE,PAGE,OLDEST_FIRST"
    })
    void equalTimesAndHarmlessFaultsListEveryEntryOnce(
            int size, int ties, Duration step, Filter filter, Count count, Order order) {
        Service service = new Service(entries(size, ties, step), filter, count, order);

        assertThat(service.problem()).isEmpty();
        assertThat(service.listed).containsExactlyInAnyOrderElementsOf(service.all);
    }

    @ParameterizedTest
    @CsvSource({
        "35,1,IGNORED,PAGE,NEWEST_FIRST,listed 10 pins and may have more: it ignores the parameter",
        "25,1,IGNORED,MATCHES,NEWEST_FIRST,announced 25 pins but listed 10: it ignores the parameter",
        "20,15,EXCLUSIVE,MATCHES,NEWEST_FIRST,announced 20 pins but listed 15: more pins may have the creation time",
        "25,1,EXCLUSIVE,MATCHES,OLDEST_FIRST,announced 25 pins but listed 10: it does not list the newest pins first",
        "25,1,MATCHES_NOTHING,PAGE,NEWEST_FIRST,listed 10 pins and may have more: its pages do not continue"
    })
    void theReportNamesTheFault(int size, int ties, Filter filter, Count count, Order order, String report) {
        Service service = new Service(entries(size, ties, Duration.ofSeconds(1)), filter, count, order);

        assertThat(service.problem().orElseThrow()).startsWith(report);
    }
}
