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

import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.state.SearchText;

/** The objects of buckets as rows of {@code pin ls} and {@code status}, under the names that the pin set does not have. */
final class ObjectRows {

    private ObjectRows() {}

    /** The object that an argument names. */
    static Sized<Pin> pin(CommandRun call, String name) {
        return named(call, ObjectNames.SCHEME + name).stream()
                .findFirst()
                .orElseThrow(() ->
                        call.failed("", "the object " + ContentCommands.printable(name) + " has just been deleted"));
    }

    /** The status of the object that an argument names. */
    static Sized<GlobalPinInfo> status(CommandRun call, String name) {
        return call.client().sizes().objectStatus(ObjectNames.SCHEME + name, call.flag("local"));
    }

    /** The object with a name, if there is one. */
    static List<Sized<Pin>> named(CommandRun call, String name) {
        return name.contains("/") ? call.client().sizes().object(name).stream().toList() : List.of();
    }

    /** The pins of a list, followed by the objects that its {@code --name} or {@code --search} selects. */
    static <T> Cursor<T> after(Cursor<T> pins, CommandRun call, Set<PinType> types, Function<Sized<Pin>, T> row) {
        if (!types.isEmpty() && !types.contains(PinType.DATA)) {
            return pins;
        }
        return concat(pins, () -> select(call).map(row));
    }

    private static Cursor<Sized<Pin>> select(CommandRun call) {
        SearchText text = SearchText.of(call.option("search"));
        if (call.given("name")) {
            return Cursor.of(named(call, call.option("name")))
                    .filter(pin -> text.matcher().matches(pin.item()));
        }
        return text.equals(SearchText.ANY)
                ? Cursor.empty()
                : call.client().sizes().searchObjects(text);
    }

    /** The second cursor is opened when the first one has ended. */
    static <T> Cursor<T> concat(Cursor<T> first, Supplier<Cursor<T>> second) {
        return new Cursor<>() {
            private @Nullable Cursor<T> rest;

            @Override
            public @Nullable T next() {
                T value = rest == null ? first.next() : rest.next();
                if (value == null && rest == null) {
                    first.close();
                    rest = second.get();
                    return rest.next();
                }
                return value;
            }

            @Override
            public void close() {
                (rest == null ? first : rest).close();
            }
        };
    }
}
