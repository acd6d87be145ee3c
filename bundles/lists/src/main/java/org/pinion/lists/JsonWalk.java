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
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.text.LineReader;
import org.pinion.lists.Finding.Role;

/**
 * Finds the references in one JSON document of any size.
 *
 * <p>An object with a CID under a key such as {@code cid} is a record, and the other references in it are extras. That key can come
 * last, so findings are held back until their objects have ended, or have become too large to be a record. The parser limits the
 * depth. Not thread-safe.
 */
final class JsonWalk {
    private static final ListedReference MISSING = new ListedReference("", null, "field cid is missing");
    private static final int NO_RANK = Integer.MAX_VALUE;
    /** The keys under which Kubo and the pinning services return their lists. */
    private static final Pattern LIST_KEY =
            Pattern.compile("(?i)keys|pinlslist|results|rows|pins|cids|items|files|uploads|data|value|entries");

    /** What the documented formats have at a place. */
    private enum Place {
        /** A list, an object around a list, or a single pin. */
        LIST,
        /** An element of a list. */
        ITEM,
        UNKNOWN;

        /** The Pinning Service API and Kubo nest a single pin under a key. */
        Place under(String key, JsonToken value) {
            if (this != UNKNOWN && (key.equals("pin") || key.equals("PinLsObject"))) {
                return ITEM;
            }
            return this == LIST
                            && value.isStructStart()
                            && LIST_KEY.matcher(key).matches()
                    ? LIST
                    : UNKNOWN;
        }
    }

    private final JsonParser in;
    private final long lineOffset;
    private final boolean isWholeLine;
    private final ItemSelector items;
    private final ExportPages pages;
    private final List<Finding> held = new ArrayList<>();
    private long released;
    private int openObjects;
    private int openArrays;
    private boolean hasList;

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
        value(List.of(), Place.LIST, new ListRecord(true));
        release();
        boolean isPage = hasList && !isArray;
        // The last page of an export can be empty.
        if (released == 0 && !(isPage && pages.hasRows())) {
            items.invalid(line, isArray ? "the JSON array has no CIDs" : MISSING.error());
        }
        pages.end(line, isPage);
    }

    /** Passes on the findings so far. */
    void release() {
        held.forEach(items::accept);
        released += held.size();
        held.clear();
    }

    private long count() {
        return released + held.size();
    }

    /** A view of the findings that are still held, since there were that many. */
    private List<Finding> since(long count) {
        return held.subList((int) Math.max(0, count - released), held.size());
    }

    private long offset() {
        return in.currentLocation().getCharOffset();
    }

    private boolean isLarge(long startOffset) {
        return offset() - startOffset > LineReader.MAX_LINE_CHARS;
    }

    private long line() {
        return lineOffset + in.currentTokenLocation().getLineNr();
    }

    private static List<String> field(List<String> keys) {
        return keys.isEmpty() ? List.of("cid") : keys;
    }

    private boolean isRestLine() {
        return isWholeLine && openObjects + openArrays == 0;
    }

    /** Walks the value at the parser. A string in an unknown place gets the options of the enclosing record. */
    private void value(List<String> keys, Place place, ListRecord enclosing) throws IOException {
        if (in.isExpectedStartObjectToken()) {
            new ObjectWalk(keys, place).run();
        } else if (in.isExpectedStartArrayToken()) {
            array(keys, place);
        } else if (in.hasToken(JsonToken.VALUE_STRING) && place == Place.UNKNOWN) {
            hold(items.extra(line(), field(keys), null, in.getText(), enclosing));
        } else if (in.hasToken(JsonToken.VALUE_STRING)) {
            ListRecord record = new ListRecord(true);
            record.setCidKey("", isRestLine());
            hold(new Finding(line(), field(keys), ListedReference.of(in.getText()), record, Role.LISTED));
        }
    }

    private void hold(@Nullable Finding finding) {
        if (finding != null) {
            held.add(finding);
        }
    }

    private void array(List<String> keys, Place place) throws IOException {
        long startOffset = offset();
        openArrays++;
        hasList |= place == Place.LIST;
        while (in.nextToken() != JsonToken.END_ARRAY) {
            long line = line();
            long before = count();
            value(keys, place == Place.LIST ? Place.ITEM : Place.UNKNOWN, new ListRecord(true));
            if (count() == before && place == Place.LIST) {
                hold(new Finding(line, field(keys), MISSING, new ListRecord(false), Role.LISTED));
            }
            if (count() > before && openArrays == 1) {
                hasList = true;
                pages.row(since(before).stream()
                        .map(one -> one.reference().text())
                        .findFirst()
                        .orElse(""));
            }
            if (openObjects == 0 || isLarge(startOffset)) {
                release();
            }
        }
        openArrays--;
    }

    /** An object: a record, a wrapper of lists, Kubo's map from CIDs to pins, or a map from names to CIDs. */
    private final class ObjectWalk {
        private final List<String> keys;
        private final Place place;
        private final long line = line();
        private final long startOffset = offset();
        private final long startCount = count();
        private final ListRecord record = new ListRecord(true);
        /** The reference under the most preferred key that has one, and the rank of that key. */
        private @Nullable Finding own;

        private int ownRank = NO_RANK;
        private int bestRank = NO_RANK;
        private boolean wrapsList;
        /** Whether this is a whole document of which every value so far is a reference under an unknown key. */
        private boolean isMap = openObjects + openArrays == 0;

        ObjectWalk(List<String> keys, Place place) {
            this.keys = keys;
            this.place = place;
        }

        void run() throws IOException {
            boolean isKeyedByCid = place == Place.LIST
                    && !keys.isEmpty()
                    && keys.get(keys.size() - 1).equals("Keys");
            openObjects++;
            for (String key = in.nextFieldName(); key != null; key = in.nextFieldName()) {
                JsonToken token = in.nextToken();
                if (isKeyedByCid && token == JsonToken.START_OBJECT) {
                    ObjectWalk pin = new ObjectWalk(keys, Place.ITEM);
                    pin.offer(0, keys, ListedReference.of(key));
                    pin.run();
                } else {
                    member(key, token);
                }
                if (isLarge(startOffset)) {
                    nameMapEntries();
                    release();
                }
            }
            openObjects--;
            nameMapEntries();
            if (own != null) {
                endRecord(own);
            }
        }

        private void member(String key, JsonToken token) throws IOException {
            // A DAG-JSON link stands for its CID.
            boolean isLink = key.equals("/");
            ListField.Heading heading = ListField.of(isLink ? "cid" : key);
            List<String> field =
                    isLink ? keys : Stream.concat(keys.stream(), Stream.of(key)).toList();
            long before = count();
            if (heading != null && heading.field() != ListField.CID) {
                option(key, field, heading);
            } else if (openArrays > 0 || token.isStructStart() || !pages.field(key, in.getValueAsString(""))) {
                value(field, own == null ? place.under(key, token) : Place.UNKNOWN, record);
            }
            isMap &= heading == null && token == JsonToken.VALUE_STRING && count() > before;
            wrapsList |= count() > before && place.under(key, token) == Place.LIST;
            if (heading != null && heading.field() == ListField.CID && token != JsonToken.START_ARRAY) {
                candidate(heading.rank(), field(field), since(before));
            }
        }

        private void option(String key, List<String> field, ListField.Heading heading) throws IOException {
            if (heading.field() == ListField.FOREIGN_ID) {
                in.skipChildren();
                return;
            }
            Object value = JsonOption.read(in, record);
            if (value != null) {
                record.put(key, heading, value);
            }
            if (value instanceof String text) {
                hold(items.extra(line, field, heading, text, record));
            } else if (value instanceof Map<?, ?> meta && openArrays == 0) {
                meta.forEach((name, item) -> pages.field(name.toString(), Objects.toString(item, "")));
            }
        }

        /** The key {@code cid} promises a CID. A key such as {@code url} counts only if it has one. */
        private void candidate(int rank, List<String> field, List<Finding> found) throws IOException {
            bestRank = Math.min(bestRank, rank);
            if (rank < ownRank && found.size() == 1 && found.get(0).field().equals(field)) {
                offer(rank, field, found.remove(0).reference());
            } else if (rank == 0 && ownRank > 0 && place != Place.UNKNOWN && in.hasToken(JsonToken.VALUE_STRING)) {
                offer(rank, field, ListedReference.of(in.getText()));
            }
        }

        private void offer(int rank, List<String> field, ListedReference reference) {
            hold(own);
            own = new Finding(line, field, reference, record, Role.EXTRA);
            ownRank = rank;
        }

        private void nameMapEntries() {
            if (isMap) {
                held.replaceAll(entry -> {
                    ListRecord named = new ListRecord(true);
                    named.nameIfAbsent(entry.field().get(0));
                    return new Finding(entry.line(), entry.field(), entry.reference(), named, Role.UNLABELLED);
                });
            }
        }

        private void endRecord(Finding cid) {
            record.setCidKey(cid.field().get(cid.field().size() - 1), isRestLine() && ownRank == 0);
            hasList &= openObjects > 0 || role() == Role.EXTRA;
            List<Finding> inner = since(startCount);
            // A record's "files" or "pins" are no list of CIDs, so other values in them are no mistakes.
            inner.removeIf(other -> items.repeats(other, cid.reference())
                    || (other.role() == Role.LISTED && other.reference().path() == null));
            inner.replaceAll(other -> other.as(Role.EXTRA));
            inner.add(0, cid.as(role()));
        }

        private Role role() {
            if (place == Place.UNKNOWN) {
                return Role.UNKNOWN_RECORD;
            }
            // In {"root": CID, "files": [...]}, either can be what is meant.
            if (wrapsList && ownRank > 0) {
                return Role.EXTRA;
            }
            return ownRank <= bestRank ? Role.LISTED : Role.UNLABELLED;
        }
    }
}
