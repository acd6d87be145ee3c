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

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.json.PlainJson;
import org.pinion.lists.Finding.Role;
import org.pinion.lists.JsonPlace.Kind;

/**
 * Finds every reference in one JSON document of any shape and size.
 *
 * <p>An object with a CID under a key such as {@code cid} is a record, and the other references in it are extras. That key can come last, so
 * findings are held back until their objects have ended, or have become too large to be a record. The parser limits the depth. Not
 * thread-safe.
 */
final class JsonWalk {
    private static final ListedReference MISSING = new ListedReference("", null, "field cid is missing");

    /**
     * A finding that an enclosing object can still change.
     *
     * @param isRow whether it counts as a row of an export
     * @param hasRecord whether it has options of its own
     */
    private record Held(Finding finding, boolean isRow, boolean hasRecord) {}

    private final JsonParser in;
    private final long lineOffset;
    private final boolean isWholeLine;
    private final ItemSelector items;
    private final ExportPages pages;
    private final List<Held> held = new ArrayList<>();
    private long released;
    private long chars;
    private int openObjects;
    /** The open objects that are records already, because they had the key {@code cid}. */
    private int openRecords;

    private boolean hasList;
    private boolean isRecord;

    /** The parser is at the document's first token. */
    JsonWalk(JsonParser in, long lineOffset, boolean isWholeLine, ItemSelector items, ExportPages pages) {
        this.in = in;
        this.lineOffset = lineOffset;
        this.isWholeLine = isWholeLine;
        this.items = items;
        this.pages = pages;
    }

    void run() throws IOException {
        long line = line();
        boolean isArray = in.isExpectedStartArrayToken();
        value(JsonPlace.TOP);
        release();
        boolean isPage = hasList && !isRecord && !isArray;
        // The last page of an export can be empty.
        if (released == 0 && !(isPage && pages.hasRows())) {
            items.invalid(line, isArray ? "the JSON array has no CIDs" : MISSING.error());
        }
        pages.end(line, isPage);
    }

    /** Passes on what was found before a syntax error. An object that was cut off may have been a record. */
    void abandon() {
        held.replaceAll(
                one -> one.finding.role() == Role.GUESSED ? new Held(one.finding.as(Role.EXTRA), false, false) : one);
        release();
    }

    private void release() {
        for (Held one : held) {
            if (one.isRow) {
                pages.row(one.finding.reference().text());
            }
            boolean isExtra = openRecords > 0 && isItem(one.finding);
            items.accept(isExtra ? one.finding.as(Role.EXTRA) : one.finding);
        }
        released += held.size();
        held.clear();
    }

    private static boolean isItem(Finding finding) {
        return finding.role() == Role.LISTED || finding.role() == Role.GUESSED;
    }

    private long count() {
        return released + held.size();
    }

    /** A view of the findings that are still held, since there were that many. */
    private List<Held> since(long count) {
        return held.subList((int) Math.max(0, count - released), held.size());
    }

    private boolean isLarge(long startChars) {
        return chars - startChars > LineReader.MAX_LINE_CHARS;
    }

    private long line() {
        return lineOffset + in.currentTokenLocation().getLineNr();
    }

    /** Walks a value and returns it without its nulls. Of a large value it returns only the beginning. */
    private @Nullable Object value(JsonPlace place) throws IOException {
        chars++;
        if (in.isExpectedStartObjectToken()) {
            return new ObjectWalk(place, null).run();
        }
        if (in.isExpectedStartArrayToken()) {
            return array(place);
        }
        chars += in.getTextLength();
        Object scalar = in.hasToken(JsonToken.VALUE_NUMBER_FLOAT) ? in.getDecimalValue() : PlainJson.read(in);
        if (scalar instanceof String text) {
            string(place, text);
        }
        return scalar;
    }

    private void string(JsonPlace place, String text) {
        List<ListedReference> found = items.references(place.field(), text);
        if (found.isEmpty() && place.kind() != Kind.UNKNOWN) {
            found = List.of(ListedReference.of(text));
        }
        for (ListedReference reference : found) {
            ListRecord record = new ListRecord(true, isWholeLine && openObjects == 0 && !place.inRow());
            record.nameIfAbsent(place.name());
            ListField.Heading heading = ListField.of(place.lastKey());
            boolean isDoubtful = !ListedReference.isWhole(found, text)
                    || (heading == null
                            ? ExportPages.isCursor(place.lastKey())
                            : heading.field().holdsIds());
            Role role = isDoubtful ? Role.EXTRA : roleAt(place);
            held.add(new Held(new Finding(line(), place.field(), reference, record, role), !isDoubtful, false));
        }
    }

    private static Role roleAt(JsonPlace place) {
        return place.kind() == Kind.UNKNOWN ? Role.GUESSED : Role.LISTED;
    }

    private List<Object> array(JsonPlace place) throws IOException {
        long startChars = chars;
        JsonPlace inside = place.element();
        List<Object> values = new ArrayList<>();
        hasList |= place.kind() == Kind.WRAPPER;
        while (in.nextToken() != JsonToken.END_ARRAY) {
            long line = line();
            long before = count();
            Object value = value(inside);
            if (count() > before) {
                hasList = true;
                countAsOneRow(since(before));
            } else if (inside.kind() == Kind.ITEM && openRecords == 0) {
                held.add(new Held(
                        new Finding(line, inside.field(), MISSING, new ListRecord(), Role.LISTED), true, true));
            }
            if (value != null && !isLarge(startChars)) {
                values.add(value);
            }
            if (openObjects == 0 || isLarge(startChars)) {
                release();
            }
        }
        return values;
    }

    /** Different fields of an element are one row, but a list inside it has rows of its own. */
    private static void countAsOneRow(List<Held> element) {
        if (element.size() > 1
                && element.stream().map(one -> one.finding.field()).distinct().count() == element.size()) {
            for (int i = 0; i < element.size(); i++) {
                element.set(i, new Held(element.get(i).finding, i == 0, element.get(i).hasRecord));
            }
        }
    }

    /** An object: a record, a map, or a wrapper of lists. */
    private final class ObjectWalk {
        private final JsonPlace place;
        private final long line = line();
        private final long startChars = chars;
        private final long startCount = count();
        private final Map<String, Object> values = new LinkedHashMap<>();
        private final ListRecord record = new ListRecord(true, false);
        /** The candidates for the object's own CID, by the rank of their keys. */
        private final TreeMap<Integer, Finding> candidates = new TreeMap<>();

        private int bestRank = Integer.MAX_VALUE;
        private long optionChars;
        private boolean hasCidKey;

        /** The key under which the object stands is its CID, if it is one. */
        ObjectWalk(JsonPlace place, @Nullable Finding key) {
            this.place = place;
            if (key != null) {
                bestRank = -1;
                candidates.put(bestRank, key);
            }
        }

        Map<String, Object> run() throws IOException {
            openObjects++;
            hasList |= place.kind() == Kind.WRAPPER && !place.keys().isEmpty();
            for (String key = in.nextFieldName(); key != null; key = in.nextFieldName()) {
                chars += key.length();
                in.nextToken();
                List<ListedReference> inKey =
                        place.kind() == Kind.WRAPPER && place.lastKey().equals("Keys")
                                ? List.of(ListedReference.of(key))
                                : ListedReference.findAll(key);
                Object value = ListedReference.isWhole(inKey, key) ? keyedByCid(inKey.get(0)) : field(key, inKey);
                if (isLarge(startChars)) {
                    release();
                } else if (value != null) {
                    values.put(key, value);
                }
            }
            openObjects--;
            openRecords -= hasCidKey ? 1 : 0;
            if (candidates.isEmpty()) {
                endWithoutCid();
            } else {
                endRecord();
            }
            return values;
        }

        private @Nullable Object keyedByCid(ListedReference cid) throws IOException {
            Role role = place.kind() == Kind.WRAPPER ? Role.LISTED : Role.GUESSED;
            Finding own = new Finding(line(), place.field(), cid, new ListRecord(true, false), role);
            if (in.isExpectedStartObjectToken()) {
                return new ObjectWalk(place.underCid(), own).run();
            }
            long before = count();
            Object value = value(place.underCid());
            if (value instanceof String name && name.length() <= LineReader.MAX_LINE_CHARS) {
                own.record().nameIfAbsent(name);
            }
            List<Held> inner = since(before);
            inner.replaceAll(one -> new Held(one.finding.beside(cid, null, false), false, true));
            inner.add(0, new Held(own, true, true));
            return value;
        }

        private @Nullable Object field(String key, List<ListedReference> inKey) throws IOException {
            for (ListedReference reference : inKey) {
                held.add(new Held(
                        new Finding(line(), place.field(), reference, new ListRecord(), Role.EXTRA), false, false));
            }
            long before = count();
            long beforeChars = chars;
            JsonPlace inside = place.under(key, in.currentToken().isScalarValue());
            Object value = value(inside);
            ListField.Heading heading = ListField.of(key);
            if (heading == null && !place.inRow() && place.keys().size() <= 2) {
                pages.field(key, value);
            }
            if (heading == null || value == null) {
                return value;
            }
            if (heading.field() == ListField.CID) {
                candidate(heading.rank(), inside, value, since(before));
            } else if (heading.field() == ListField.FOREIGN_ID) {
                record.put(key, heading, "");
            } else {
                optionChars += chars - beforeChars;
                if (optionChars <= LineReader.MAX_LINE_CHARS) {
                    record.put(key, heading, value);
                } else {
                    record.refuse(PinListReader.tooLong("JSON value"));
                }
            }
            return value;
        }

        /** The key {@code cid} promises a CID. A key such as {@code url} counts only if it has one. */
        private void candidate(int rank, JsonPlace inside, Object value, List<Held> found) {
            bestRank = Math.min(bestRank, rank);
            Object text = value instanceof Map<?, ?> link ? link.get("/") : value;
            ListedReference reference;
            if (found.size() == 1 && found.get(0).finding.reference().text().equals(text)) {
                reference = found.remove(0).finding.reference();
            } else if (rank == 0
                    && found.isEmpty()
                    && text instanceof String bad
                    && (!bad.isEmpty() || place.kind() != Kind.UNKNOWN)) {
                reference = ListedReference.of(bad);
            } else {
                return;
            }
            Finding repeated =
                    candidates.put(rank, new Finding(line, inside.field(), reference, record, roleAt(place)));
            if (repeated != null) {
                held.add(new Held(repeated.as(Role.EXTRA), false, false));
            }
            if (rank == 0 && !hasCidKey) {
                hasCidKey = true;
                openRecords++;
            }
        }

        private void endWithoutCid() {
            List<Held> inner = since(startCount);
            Held pin = inner.stream()
                    .filter(one -> one.finding.role() == Role.LISTED && JsonPlace.isNestedPin(keyOf(one)))
                    .findFirst()
                    .orElse(null);
            if (pin != null) {
                inner.remove(pin);
                addRecord(pin.finding);
                return;
            }
            for (Held one : inner) {
                // The name of a whole map is not the name of each entry.
                if (!one.hasRecord
                        && one.finding.field().size() == place.keys().size() + 1
                        && (place.inRow() || inner.size() == 1)) {
                    one.finding.record().describeAs(record);
                }
            }
        }

        private void endRecord() {
            Map.Entry<Integer, Finding> first = candidates.pollFirstEntry();
            Finding own = first.getValue().with(record);
            record.setCidKey(
                    own.field().get(own.field().size() - 1),
                    hasCidKey && isWholeLine && openObjects == 0 && !place.inRow());
            record.nameIfAbsent(place.name());
            List<Held> inner = since(startCount);
            boolean wrapsList = !hasCidKey
                    && place.kind() == Kind.WRAPPER
                    && (released > startCount
                            || inner.stream()
                                    .anyMatch(one -> one.finding.role() == Role.LISTED
                                            && one.finding.reference().path() != null));
            candidates.values().forEach(other -> inner.add(new Held(other.as(Role.EXTRA), false, false)));
            if (wrapsList) {
                // In {"root": CID, "files": [...]}, either can be what is meant.
                inner.replaceAll(one ->
                        isItem(one.finding) ? new Held(one.finding.as(Role.GUESSED), one.isRow, one.hasRecord) : one);
                inner.add(0, new Held(own.as(Role.GUESSED), false, true));
            } else {
                addRecord(first.getKey() == bestRank ? own : own.as(Role.GUESSED));
            }
        }

        private void addRecord(Finding own) {
            isRecord = openObjects == 0;
            List<Held> inner = since(startCount);
            // A record's "files" or "pins" are no list of CIDs, so other values in them are no mistakes.
            inner.removeIf(one -> one.finding.reference().path() == null
                    && items.references(
                                    one.finding.field(), one.finding.reference().text())
                            .isEmpty());
            inner.replaceAll(one -> {
                Finding found = one.hasRecord ? one.finding : one.finding.with(own.record());
                return isItem(found) || found.role() == Role.EXTRA
                        ? new Held(
                                found.beside(
                                        own.reference(),
                                        ListField.of(keyOf(one)),
                                        own.record().describesPin()),
                                false,
                                true)
                        : one;
            });
            inner.add(0, new Held(own, true, true));
        }

        /** The key of this object under which something was found. */
        private String keyOf(Held one) {
            List<String> keys = one.finding.field();
            return keys.size() > place.keys().size() ? keys.get(place.keys().size()) : "";
        }
    }
}
