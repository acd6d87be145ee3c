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
package org.pinion.denylist;

import java.io.IOException;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.DurableFiles;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.ClusterRecords;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The rules for the whole cluster, which are cluster records. Each value is a line of a denylist. The peer keeps a copy in a
 * file, because its node serves blocks before the records can be read. Thread-safe; methods block.
 */
final class ClusterRules {
    static final String TABLE = "denylist";
    static final String SOURCE = "cluster";
    static final int MAX_RULES = 50_000;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.denylist");

    private final Part<ClusterRecords> records;
    private final Path copy;

    /** A rule as it was given, with the time and the reason as its hints. */
    record Entry(String rule, String added, String reason) {
        String line() {
            return rule + " added=" + added + " reason=" + URLEncoder.encode(reason, StandardCharsets.UTF_8);
        }

        static Entry of(byte[] value) {
            String[] fields = new String(value, StandardCharsets.UTF_8).strip().split("\\s+", -1);
            return new Entry(fields[0], hint(fields, "added="), hint(fields, "reason="));
        }

        private static String hint(String[] fields, String name) {
            String value = Stream.of(fields)
                    .filter(field -> field.startsWith(name))
                    .findFirst()
                    .orElse(name)
                    .substring(name.length());
            try {
                return URLDecoder.decode(value, StandardCharsets.UTF_8);
            } catch (IllegalArgumentException notEncoded) {
                return value;
            }
        }
    }

    ClusterRules(Part<ClusterRecords> records, Path copy) {
        this.records = records;
        this.copy = copy;
    }

    /** The same for all spellings of a rule. */
    private static String key(DenyRule rule) {
        return Multihash.sha256(rule.identity()).base58();
    }

    boolean contains(DenyRule rule) {
        return records.get().get(TABLE, key(rule)).isPresent();
    }

    CompletionStage<Void> add(DenyRule rule, Entry entry) {
        return records.get().put(TABLE, key(rule), entry.line().getBytes(StandardCharsets.UTF_8));
    }

    CompletionStage<Void> remove(DenyRule rule) {
        return records.get().delete(TABLE, key(rule));
    }

    Cursor<Entry> list() {
        return records.get().scan(TABLE, "").map(found -> Entry.of(found.value()));
    }

    boolean isAvailable() {
        return records.now() != null;
    }

    /** The rules that this peer knew when it last ran; null if it knew none. */
    @Nullable
    RuleList readCopy() {
        if (!Files.exists(copy)) {
            return null;
        }
        RuleList saved = DenylistParser.read(copy, null);
        return new RuleList(SOURCE, saved.rules(), saved.faults(), saved.faultCount());
    }

    /** Reads the records; returns null if there are none. */
    @Nullable
    RuleList read() {
        try (Cursor<Entry> entries = list()) {
            Entry entry = entries.next();
            if (entry == null) {
                return null;
            }
            RuleTable rules = new RuleTable();
            List<String> faults = new ArrayList<>();
            for (; entry != null; entry = entries.next()) {
                try {
                    rules.add(DenyRule.parse(entry.rule()), 1);
                } catch (IllegalArgumentException e) {
                    faults.add("a record of the table " + TABLE + " is ignored: " + e.getMessage());
                }
            }
            return new RuleList(SOURCE, rules, faults.stream().limit(1).toList(), faults.size());
        }
    }

    /** Replaces the copy by the current records. */
    void writeCopy() {
        try (Cursor<Entry> entries = list()) {
            Entry first = entries.next();
            if (first == null) {
                Files.deleteIfExists(copy);
                return;
            }
            DurableFiles.replace(copy, out -> {
                for (Entry entry = first; entry != null; entry = entries.next()) {
                    out.write((entry.rule() + "\n").getBytes(StandardCharsets.UTF_8));
                }
            });
        } catch (IOException e) {
            LOG.warn(
                    "cannot write {}, so the next start applies older rules until it has read the records: {}",
                    copy,
                    e.toString());
        }
    }
}
