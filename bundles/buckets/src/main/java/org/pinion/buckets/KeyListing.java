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
package org.pinion.buckets;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.pinion.buckets.api.ListQuery;
import org.pinion.buckets.api.Page;
import org.pinion.buckets.api.StoredObject;
import org.pinion.common.Cursors;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.spi.flow.Cursor;

/** Lists the current versions of a space that are in a scope, in the order of their keys. A page costs the same however many keys precede it. Thread-safe; blocks. */
record KeyListing(BucketReader reader, KeyScope scope) {
    /** Appended to a common prefix, it sorts behind all its keys but the most unusual, which are then stepped over. */
    private static final String LAST_CHARACTER = Character.toString(Character.MAX_CODE_POINT);

    KeyListing(BucketReader reader) {
        this(reader, KeyScope.ALL);
    }

    Page<StoredObject> objects(BucketRow bucket, ListQuery query) {
        Page<ObjectVersion> page = page(bucket.objects(), query, key -> key);
        return new Page<>(
                page.items().stream().map(ObjectVersion::object).toList(), page.commonPrefixes(), page.next());
    }

    /** {@code shownKey} returns the part of an entry's key in which a delimiter counts. */
    Page<ObjectVersion> page(String space, ListQuery query, UnaryOperator<String> shownKey) {
        UnaryOperator<String> groupOf = key -> commonPrefix(shownKey.apply(key), query);
        List<ObjectVersion> items = new ArrayList<>();
        List<String> groups = new ArrayList<>();
        String last = query.after();
        String position = last;
        Deque<String> prefixes = new ArrayDeque<>(scope.below(query.prefix()).prefixes());
        while (query.max() > 0 && !prefixes.isEmpty()) {
            int wanted = query.max() - items.size() - groups.size() + 1;
            Collection<ObjectVersion> batch = read(
                    space,
                    prefixes.element(),
                    position,
                    wanted,
                    key -> !groupOf.apply(key).isEmpty());
            if (batch.isEmpty()) {
                prefixes.remove();
            }
            for (ObjectVersion entry : batch) {
                String key = entry.object().key();
                String group = groupOf.apply(key);
                position = later(position, group.isEmpty() ? key : later(key, group + LAST_CHARACTER));
                if (!group.isEmpty() && Utf8Order.INSTANCE.compare(group, last) <= 0) {
                    continue;
                }
                if (items.size() + groups.size() == query.max()) {
                    return new Page<>(items, groups, Optional.of(last));
                }
                if (group.isEmpty()) {
                    items.add(entry);
                } else {
                    groups.add(group);
                }
                last = group.isEmpty() ? key : group;
            }
        }
        return new Page<>(items, groups, Optional.empty());
    }

    /** Passes on all current versions of a space. It holds no cursor meanwhile, so {@code pages} may change them. */
    void forEachPage(String space, Consumer<List<ObjectVersion>> pages) {
        pages(space, "").forEach(page -> pages.accept(page.items()));
    }

    /** The pages of a space's keys with a prefix. */
    Cursor<Page<ObjectVersion>> pages(String space, String prefix) {
        return pagesAfter("", after -> page(space, new ListQuery(prefix, "", after, ListQuery.MAX_KEYS), key -> key));
    }

    /** Reads the pages behind a key one at a time, and holds nothing open in between. */
    static <T> Cursor<Page<T>> pagesAfter(String key, Function<String, Page<T>> pageAfter) {
        return Cursors.iterate(
                last -> (last.isEmpty() ? Optional.of(key) : last.get().next()).map(pageAfter));
    }

    private static String later(String one, String other) {
        return Utf8Order.INSTANCE.compare(one, other) > 0 ? one : other;
    }

    private static String commonPrefix(String key, ListQuery query) {
        int at = query.delimiter().isEmpty()
                ? -1
                : key.indexOf(query.delimiter(), query.prefix().length());
        return at < 0 ? "" : key.substring(0, at + query.delimiter().length());
    }

    /** The first keys behind a position, up to a limit, or up to one behind which the caller will seek. */
    private Collection<ObjectVersion> read(
            String space, String prefix, String after, int limit, Predicate<String> endsBatch) {
        NavigableMap<String, ObjectVersion> found = new TreeMap<>(Utf8Order.INSTANCE);
        String previousKey = "";
        String lastHead = "";
        boolean isFull = false;
        try (Cursor<ObjectVersion> rows = reader.scan(KeyCodec.start(space, prefix), KeyCodec.start(space, after))) {
            for (ObjectVersion row = rows.next(); row != null; row = rows.next()) {
                String key = row.object().key();
                // Long keys with one head are stored in no order, so all of them have to be read.
                if (isFull && !KeyCodec.start(space, key).equals(lastHead)) {
                    break;
                }
                if (key.equals(previousKey)
                        || !key.startsWith(prefix)
                        || Utf8Order.INSTANCE.compare(key, after) <= 0
                        || !reader.isLive(row)) {
                    continue;
                }
                previousKey = key;
                lastHead = KeyCodec.start(space, key);
                found.put(key, row);
                if (found.size() > limit) {
                    found.pollLastEntry();
                }
                isFull |= found.size() == limit || endsBatch.test(key);
            }
        }
        return found.values();
    }
}
