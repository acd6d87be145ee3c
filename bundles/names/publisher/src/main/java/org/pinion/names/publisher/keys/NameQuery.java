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
package org.pinion.names.publisher.keys;

import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.QueryHandler;

/** A request between the peers that publish names, with one document as its response. */
record NameQuery(String name, BiFunction<PeerId, Map<String, Object>, Map<String, Object>> handler)
        implements QueryHandler {
    @Override
    public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
        return Cursor.of(List.of(handler.apply(caller, request)));
    }
}
