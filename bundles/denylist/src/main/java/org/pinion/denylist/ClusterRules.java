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
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.json.model.denylist.DenylistRule;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.GuardMemory;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;
import org.pinion.toolkit.table.TableView;

/**
 * The rules for the whole cluster, which are cluster records. Each value is a line of a denylist. The peer keeps a copy in a file,
 * because its node serves blocks before the records can be read. Thread-safe; methods block.
 */
final class ClusterRules {
    static final String SOURCE = "cluster";
    static final int MAX_RULES = 50_000;

    /** Every value can be decoded. A rule that cannot be parsed stays, and is reported as a mistake. */
    private static final Table<DenylistRule> TABLE = Table.of(
                    "denylist", RowCodec.text(ClusterRules::encode, (key, line) -> decode(line)))
            .withPolicy(new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true))
            .enforcedBy(GuardMemory.DENYLIST);

    private final TableRows<DenylistRule> rows;
    private final TableView<DenylistRule> view;
    private final Path copy;

    ClusterRules(Parts parts, Executors executors, Path copy) {
        this.copy = copy;
        rows = TABLE.open(parts);
        // Peers check the limit independently, so together they can exceed it.
        view = rows.view(executors, 4 * MAX_RULES);
    }

    /** Calls a listener, which must not block, once the records are loaded and after each change. */
    void follow(Runnable changed) {
        view.start(keys -> changed.run());
    }

    private static String encode(DenylistRule row) {
        return row.rule() + " added=" + row.added() + " reason="
                + URLEncoder.encode(row.reason(), StandardCharsets.UTF_8);
    }

    private static DenylistRule decode(String line) {
        String[] fields = line.strip().split("\\s+", -1);
        return new DenylistRule(fields[0], hint(fields, "added="), hint(fields, "reason="));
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

    /** The same for all spellings of a rule. */
    private static String key(DenyRule rule) {
        return Multihash.sha256(rule.identity()).base58();
    }

    boolean contains(DenyRule rule) {
        return rows.contains(key(rule));
    }

    void add(DenyRule rule, DenylistRule row) {
        rows.put(key(rule), row);
    }

    void remove(DenyRule rule) {
        rows.delete(key(rule));
    }

    Cursor<DenylistRule> list() {
        return rows.scan("");
    }

    /** The rules that this peer knew when it last ran; null if it knew none. */
    @Nullable
    RuleList readCopy() {
        if (!Files.exists(copy)) {
            return null;
        }
        RuleList saved = DenylistParser.read(copy, RuleTable::new);
        return new RuleList(SOURCE, saved.rules(), saved.faults(), saved.faultCount(), false);
    }

    /** Parses the loaded records; returns null if there are none. */
    @Nullable
    RuleList read() {
        if (view.rows().isEmpty()) {
            return null;
        }
        RuleTable rules = new RuleTable();
        List<String> faults = new ArrayList<>();
        for (DenylistRule row : view.rows().values()) {
            try {
                rules.add(DenyRule.parse(row.rule()), 1);
            } catch (IllegalArgumentException e) {
                faults.add("a record of the table " + TABLE.name() + " is ignored: " + e.getMessage());
            }
        }
        return new RuleList(SOURCE, rules, faults.stream().limit(1).toList(), faults.size(), false);
    }

    /** Replaces the copy by the loaded records, or fails with {@code STORAGE}. */
    void writeCopy() {
        try {
            if (view.rows().isEmpty()) {
                Files.deleteIfExists(copy);
                return;
            }
            DurableFiles.replace(copy, out -> {
                for (DenylistRule row : view.rows().values()) {
                    out.write((row.rule() + "\n").getBytes(StandardCharsets.UTF_8));
                }
            });
        } catch (IOException e) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "cannot write " + copy + ", so the next start applies older rules until it has read the records: "
                            + e,
                    e);
        }
    }
}
