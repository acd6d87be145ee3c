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
package org.pinion.lists;

import java.util.Locale;
import java.util.Set;
import org.pinion.common.BoundedMap;

/** Finds out whether the JSON documents of a list are only some pages of an export. Not thread-safe. */
final class ExportPages {
    private static final int MAX_REMEMBERED_PAGES = 10_000;
    private static final Set<String> TOTAL_ROWS = Set.of(
            "count",
            "total",
            "totalcount",
            "totalitems",
            "totalresults",
            "totalrows",
            "totalfiles",
            "totalpins",
            "totalelements");
    private static final Set<String> TOTAL_PAGES = Set.of("totalpages", "pagecount", "lastpage");
    private static final Set<String> NEXT = Set.of(
            "next",
            "nextpage",
            "nextpagetoken",
            "nexttoken",
            "nextcursor",
            "nextcontinuationtoken",
            "cursor",
            "pagekey",
            "hasmore",
            "hasnext",
            "hasnextpage",
            "istruncated");

    private static final class Page {
        long rows;
        long fingerprint;
        long totalRows;
        long totalPages;
        boolean hasNext;
        boolean isLast;
    }

    private final Set<Long> seen = BoundedMap.newSet(MAX_REMEMBERED_PAGES);
    private Page page = new Page();
    private long rows;
    private long pages;
    private long totalRows;
    private long totalPages;
    private boolean hasLastPage;
    private long line;

    /** Takes a field of the current document that is not inside a row; false if it says nothing about pages. */
    boolean field(String key, String text) {
        String name = ListField.normalize(key);
        if (NEXT.contains(name)) {
            page.hasNext |= !text.isEmpty() && !text.equals("0");
            page.isLast |= text.equals("false");
        } else if (TOTAL_ROWS.contains(name)) {
            page.totalRows = Math.max(page.totalRows, number(text));
        } else if (TOTAL_PAGES.contains(name)) {
            page.totalPages = number(text);
        } else {
            return false;
        }
        return true;
    }

    private static long number(String text) {
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : 0;
    }

    /** Counts a row of the current document. */
    void row(String reference) {
        page.rows++;
        page.fingerprint = 1_000_003 * page.fingerprint + reference.hashCode();
    }

    /** Ends a document. A page that was saved twice counts once. */
    void end(long firstLine, boolean isPage) {
        if (isPage && seen.add(page.fingerprint)) {
            line = firstLine;
            pages++;
            rows += page.rows;
            totalRows = Math.max(totalRows, page.totalRows);
            totalPages = Math.max(totalPages, page.totalPages);
            hasLastPage |= page.isLast || !page.hasNext || page.rows == 0;
        }
        page = new Page();
    }

    boolean hasRows() {
        return rows > 0;
    }

    /** Reports what is missing, after the last document. */
    void check(ItemSelector items) {
        if (rows < totalRows) {
            items.incomplete(
                    line,
                    String.format(Locale.ROOT, "the list has %,d of the %,d items of an export", rows, totalRows));
        } else if (pages < totalPages) {
            items.incomplete(
                    line,
                    String.format(Locale.ROOT, "the list has %,d of the %,d pages of an export", pages, totalPages));
        } else if (pages > 0 && !hasLastPage) {
            items.incomplete(line, "the list refers to a next page of an export, which it does not have");
        }
    }
}
