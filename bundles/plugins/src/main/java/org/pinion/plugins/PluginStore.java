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
package org.pinion.plugins;

import java.util.List;
import java.util.stream.Stream;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;
import org.pinion.toolkit.table.TableView;

/** The replicated revisions of all plugins. Thread-safe; methods block on the disk, and writes on the consensus. */
final class PluginStore {
    static final String TABLE_NAME = "plugins";
    static final int MAX_PLUGINS = 200;
    private static final int MAX_ROWS = 8192;

    /** A restore leaves the rows out, because they would run code that nobody has asked for since. */
    static final Table<PluginRevision> TABLE = Table.of(TABLE_NAME, RowCodec.json(PluginRevision.class))
            .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, false))
            .holdingSealedValues();

    private final TableRows<PluginRevision> rows;
    private final TableView<PluginRevision> view;

    PluginStore(Parts parts, Executors executors) {
        rows = TABLE.open(parts);
        view = rows.view(executors, MAX_ROWS);
    }

    void start(Runnable onChange) {
        view.start(keys -> onChange.run());
    }

    TableRows<PluginRevision> rows() {
        return rows;
    }

    Stream<PluginRevision> all() {
        view.refresh();
        if (!view.isLoaded()) {
            view.reload("");
        }
        return view.rows().values().stream();
    }

    List<String> names() {
        return all().map(PluginRevision::name).distinct().toList();
    }

    PluginHistory history(String name) {
        return new PluginHistory(rows.scan(name + "/").take(MAX_ROWS));
    }

    PluginRevision put(PluginRevision revision) {
        rows.put(revision.key(), revision);
        return revision;
    }
}
