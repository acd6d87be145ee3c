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
package org.pinion.client.catalogue;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.pinion.client.TableRows;
import org.pinion.client.TextRenderer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.FetchProgress;
import org.pinion.spi.capacity.Sized;

/** The option {@code --size} of {@code pin ls} and {@code status}. */
final class SizeListings {
    /** The name of the option, and of the sort key that implies it. */
    static final String SIZE = "size";

    private SizeListings() {}

    static boolean isWanted(CommandRun call) {
        return call.flag(SIZE) || call.option("sort").equals(SIZE);
    }

    /** The format of pins with one more field. */
    static ListFormat<Sized<Pin>> pins(CommandRun call, ListFormat<Pin> plain) {
        return new ListFormat<>(
                call.text()::sizedPin,
                call.json()::sizedPin,
                inserted(plain.header(), 2, SIZE),
                pin -> List.of(inserted(plain.cells().apply(pin.item()).get(0), 2, TextRenderer.size(pin.size()))),
                keys(plain));
    }

    /** The format of statuses with the size and the progress. */
    static ListFormat<Sized<GlobalPinInfo>> statuses(CommandRun call, ListFormat<GlobalPinInfo> plain) {
        return new ListFormat<>(
                call.text()::sizedStatus,
                call.json()::sizedStatus,
                statusRow(plain.header(), SIZE, "fetched"),
                SizeListings::statusRows,
                keys(plain));
    }

    private static List<List<String>> statusRows(Sized<GlobalPinInfo> status) {
        Iterator<List<String>> plain = TableRows.status(status.item()).iterator();
        List<List<String>> rows = new ArrayList<>();
        for (PeerId peer : status.item().peers().keySet()) {
            FetchProgress fetch = status.progress().get(peer);
            rows.add(statusRow(
                    plain.next(), TextRenderer.size(status.size()), fetch == null ? "" : TextRenderer.progress(fetch)));
        }
        return rows;
    }

    /** The size follows the name, and the progress follows the status. */
    private static List<String> statusRow(List<String> plain, String size, String fetched) {
        return inserted(inserted(plain, 4, fetched), 2, size);
    }

    private static List<String> inserted(List<String> cells, int index, String cell) {
        List<String> more = new ArrayList<>(cells);
        more.add(index, cell);
        return more;
    }

    private static <T> Map<String, Function<Sized<T>, String>> keys(ListFormat<T> plain) {
        Map<String, Function<Sized<T>, String>> keys = new HashMap<>();
        plain.keys().forEach((name, key) -> keys.put(name, sized -> key.apply(sized.item())));
        keys.put(
                SIZE,
                sized ->
                        sized.size() == null ? "-1" : Long.toString(sized.size().bytes()));
        return keys;
    }
}
