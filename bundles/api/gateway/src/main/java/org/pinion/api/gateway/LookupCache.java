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
package org.pinion.api.gateway;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import org.pinion.common.site.HeaderRules;
import org.pinion.common.site.RedirectRules;
import org.pinion.ipld.dag.unixfs.ResolvedPath;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.multiformats.Cid;

/**
 * Caches what the gateway derives from immutable blocks before it sends a file: where a path leads, the file's size, and
 * its sniffed media type. Entries never become wrong, so they need no invalidation. Content is not cached: every response
 * reads its bytes from the blockstore, which detects damage and removal. Thread-safe.
 */
final class LookupCache {
    /** Stores nothing, for requests that ask whether their blocks are present. */
    static final LookupCache NONE = new LookupCache(0);

    /** With the limits below, an entry has at most about 3 kB, and usually a tenth of that. */
    static final int ENTRIES = 2048;

    private static final int MAX_PATH_CHARS = 512;
    private static final int MAX_PATH_BLOCKS = 12;
    private static final int MAX_DIGEST_BYTES = 64;

    /** A file of rules has up to 64 KiB. */
    private static final int MAX_REDIRECT_FILES = 16;

    /** Every request to one of the cluster's sites needs its rules, and foreign content must not evict them. */
    private static final int MAX_SITE_RULES = 128;

    private final LazyCache<String, ResolvedPath> paths;
    private final LazyCache<Cid, UnixFsStat> stats;
    private final LazyCache<Cid, String> mediaTypes;
    private final LazyCache<Cid, RedirectRules> redirects;
    private final LazyCache<Cid, RedirectRules> siteRules;
    private final LazyCache<Cid, HeaderRules> headers;
    private final LazyCache<ChildKey, Child> children;

    private record ChildKey(Cid directory, String name) {}

    /** An entry of a directory. Its absence is cached too, because most requests to a site try names that do not exist. */
    record Child(@Nullable Cid cid) {}

    /** Reads blocks to compute a value that is not cached. */
    interface Lookup<T> {
        T get() throws IOException;
    }

    /** @param capacity the number of entries of each kind */
    LookupCache(int capacity) {
        paths = new LazyCache<>(capacity);
        stats = new LazyCache<>(capacity);
        mediaTypes = new LazyCache<>(capacity);
        redirects = new LazyCache<>(Math.min(capacity, MAX_REDIRECT_FILES));
        siteRules = new LazyCache<>(Math.min(capacity, MAX_SITE_RULES));
        headers = new LazyCache<>(Math.min(capacity, MAX_SITE_RULES));
        children = new LazyCache<>(capacity);
    }

    ResolvedPath path(String text, Lookup<ResolvedPath> lookup) throws IOException {
        ResolvedPath resolved = paths.get(text);
        if (resolved == null) {
            resolved = lookup.get();
            if (text.length() <= MAX_PATH_CHARS
                    && resolved.remainder().isEmpty()
                    && resolved.blocks().size() <= MAX_PATH_BLOCKS
                    && resolved.blocks().stream().allMatch(LookupCache::isShort)) {
                paths.put(text, resolved);
            }
        }
        return resolved;
    }

    UnixFsStat stat(Cid cid, Lookup<UnixFsStat> lookup) throws IOException {
        UnixFsStat stat = stats.get(cid);
        if (stat == null) {
            stat = lookup.get();
            if (isShort(cid)) {
                stats.put(cid, stat);
            }
        }
        return stat;
    }

    @Nullable
    Cid child(Cid directory, String name, Lookup<Child> lookup) throws IOException {
        ChildKey key = new ChildKey(directory, name);
        Child child = children.get(key);
        if (child == null) {
            child = lookup.get();
            if (name.length() <= MAX_PATH_CHARS
                    && isShort(directory)
                    && (child.cid() == null || isShort(child.cid()))) {
                children.put(key, child);
            }
        }
        return child.cid();
    }

    RedirectRules redirects(Cid file, RedirectRules.Dialect dialect, Lookup<RedirectRules> lookup) throws IOException {
        return rules(dialect == RedirectRules.Dialect.NETLIFY ? siteRules : redirects, file, lookup);
    }

    HeaderRules headers(Cid file, Lookup<HeaderRules> lookup) throws IOException {
        return rules(headers, file, lookup);
    }

    private static <T> T rules(LazyCache<Cid, T> cache, Cid file, Lookup<T> lookup) throws IOException {
        T rules = cache.get(file);
        if (rules == null) {
            rules = lookup.get();
            cache.put(file, rules);
        }
        return rules;
    }

    @Nullable
    String mediaType(Cid file) {
        return mediaTypes.get(file);
    }

    void putMediaType(Cid file, String type) {
        if (isShort(file)) {
            mediaTypes.put(file, type);
        }
    }

    /** An identity CID contains its block, and can be as large. */
    private static boolean isShort(Cid cid) {
        return cid.multihash().digestSize() <= MAX_DIGEST_BYTES;
    }

    /**
     * Loads Caffeine with the first entry. Values are computed outside the cache, because a lookup reads with the scope and the deadline
     * of its own request, which no other request may wait for.
     */
    private static final class LazyCache<K, V> {
        private final int capacity;
        private volatile @Nullable Cache<K, V> cache;

        LazyCache(int capacity) {
            this.capacity = capacity;
        }

        @Nullable
        V get(K key) {
            Cache<K, V> built = cache;
            return built == null ? null : built.getIfPresent(key);
        }

        void put(K key, V value) {
            if (capacity > 0) {
                build().put(key, value);
            }
        }

        private synchronized Cache<K, V> build() {
            Cache<K, V> built = cache;
            if (built == null) {
                built = Caffeine.newBuilder()
                        .maximumSize(capacity)
                        .executor(Runnable::run)
                        .build();
                cache = built;
            }
            return built;
        }
    }
}
