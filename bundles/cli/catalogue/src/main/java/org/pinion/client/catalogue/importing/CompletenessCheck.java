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

import java.io.IOException;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import org.pinion.client.catalogue.importing.PagedList.Page;

/**
 * Decides whether the pages of a list were all of it. The service's count does not prove that, because it may be that of
 * a page. The evidence is one of these:
 *
 * <ul>
 *   <li>The pages are sorted, each overlaps the previous one, and the last has room for more entries but only repeats.
 *   <li>A single page is requested again in two parts. Each has room for more entries, and together they are the page.
 * </ul>
 *
 * <p>No cursor leads into a page that is filled by one second. Only such a gap is closed by the count, and only by one that
 * is larger than the page it came with. For one thread.
 */
final class CompletenessCheck {
    /** The specification's default limit. A page of this size or more may be the most that a service returns and counts. */
    private static final int DEFAULT_LIMIT = 10;

    private static final String UNSORTED = "it does not list the newest pins first";

    private final PagedList list;
    private final Page first;
    private Page previous = Page.EMPTY;
    private long listed;
    private int largestPage;
    private boolean endSeen;
    private String fault = "";
    private String crowdedSecond = "";

    CompletenessCheck(PagedList list, Page first) {
        this.list = list;
        this.first = first;
    }

    /** Takes each page that has entries, of which {@code fresh} were on no earlier page. */
    void add(Page page, int fresh) {
        if (previous.size() > 0 && page.newest().isBefore(previous.oldest())) {
            noteGap();
        }
        if (!page.times()
                .equals(page.times().stream().sorted(Comparator.reverseOrder()).toList())) {
            fault = UNSORTED;
        }
        listed += fresh;
        largestPage = Math.max(largestPage, page.size());
        endSeen = fresh == 0 && page.size() < largestPage;
        previous = page;
    }

    private void noteGap() {
        Instant oldest = previous.oldest();
        if (previous.newest().getEpochSecond() == oldest.getEpochSecond()) {
            crowdedSecond = "more pins may have the creation time " + oldest + " than fit into a page";
        } else if (fault.isEmpty()) {
            fault = "its pages do not continue at " + oldest + ", or pins were removed meanwhile";
        }
    }

    boolean isSinglePage() {
        return listed <= first.size();
    }

    /** After the empty page: why the list may be incomplete. Sends up to three more requests. */
    Optional<String> finish() throws IOException {
        if (previous.size() > 0 && !endSeen) {
            noteGap();
        }
        String doubt = fault.isEmpty() ? crowdedSecond : fault;
        if (listed < first.count()) {
            return unconfirmed(doubt.isEmpty() ? "it pages wrongly, or pins were removed meanwhile" : doubt);
        }
        if (listed > 0 && isSinglePage()) {
            return checkSinglePage(doubt);
        }
        return doubt.isEmpty() || (fault.isEmpty() && listed == first.count()) ? Optional.empty() : unconfirmed(doubt);
    }

    private Optional<String> checkSinglePage(String doubt) throws IOException {
        Instant cut = first.oldest().plusNanos(Math.max(1, first.resolution().toNanos() / 2));
        Page older = list.probe(PagedList.MAX_LIMIT, cut, null);
        Page newer = list.probe(PagedList.MAX_LIMIT, null, cut);
        Set<String> known = new HashSet<>(first.ids());
        Set<String> parts = new HashSet<>(older.ids());
        parts.addAll(newer.ids());
        if (!known.containsAll(parts)) {
            return unconfirmed("it has pins that its pages leave out, or that were added meanwhile");
        }
        // A single pin can be neither split nor compared with a smaller page.
        if (listed == 1 || (parts.equals(known) && Math.max(older.size(), newer.size()) < listed)) {
            return Optional.empty();
        }
        Page one = list.probe(1, null, null);
        if (one.size() == 0) {
            return unconfirmed("it listed nothing when it was asked again");
        }
        if (!one.newest().equals(first.newest())) {
            return unconfirmed(UNSORTED);
        }
        boolean counted = listed < DEFAULT_LIMIT && one.count() == listed && one.size() < listed;
        return doubt.isEmpty() || (fault.isEmpty() && counted) ? Optional.empty() : unconfirmed(doubt);
    }

    /** The report of a list that is, or may be, incomplete. */
    Optional<String> unconfirmed(String reason) {
        return Optional.of((listed < first.count()
                        ? "announced " + first.count() + " pins but listed " + listed
                        : "listed " + listed + (listed == 1 ? " pin" : " pins") + " and may have more")
                + ": " + reason);
    }
}
