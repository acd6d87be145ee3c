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
package org.pinion.api.kuborpc;

import java.util.ArrayList;
import java.util.List;

/** Rows of text in aligned columns, separated by at least one blank. For one thread. */
final class TextTable {
    private final List<List<String>> rows = new ArrayList<>();
    private final List<Integer> widths = new ArrayList<>();
    private final int minWidth;

    /** @param minWidth of each column but the last, including the separating blank */
    TextTable(int minWidth) {
        this.minWidth = minWidth;
    }

    void add(List<String> cells) {
        rows.add(cells);
        for (int column = 0; column < cells.size(); column++) {
            if (column == widths.size()) {
                widths.add(minWidth);
            }
            widths.set(column, Math.max(widths.get(column), cells.get(column).length() + 1));
        }
    }

    static String pad(String text, int width) {
        return text + " ".repeat(Math.max(0, width - text.length()));
    }

    String render() {
        StringBuilder out = new StringBuilder();
        for (List<String> cells : rows) {
            for (int column = 0; column < cells.size() - 1; column++) {
                out.append(pad(cells.get(column), widths.get(column)));
            }
            out.append(cells.get(cells.size() - 1)).append('\n');
        }
        return out.toString();
    }
}
