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
package org.pinion.common.migration;

import static org.pinion.common.migration.Rewriter.key;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.pinion.spi.datastore.Space;

/** Converts the member lists of 986b243, without which a peer would take itself for the only member. The pings bring the names back. */
final class MemberIds {
    private static final byte[] MEMBERS = key("cluster/members");

    /** Each line is a peer ID, a blank and a name. */
    private static final byte[] NAMES = key("cluster/names");

    /** Peer IDs, separated by blanks. */
    private static final byte[] WRITERS = key("maintenance/repair/peers");

    private MemberIds() {}

    static void convert(Rewriter rows) {
        Set<String> ids = new TreeSet<>(Arrays.asList(text(rows, WRITERS).split(" ", -1)));
        text(rows, NAMES).lines().forEach(line -> ids.add(line.replaceFirst(" .*", "")));
        ids.removeIf(id -> !id.matches("\\p{Alnum}+"));
        if (!ids.isEmpty() && rows.get(Space.META, MEMBERS) == null) {
            String json = ids.stream()
                    .map(id -> '"' + id + "\":{\"name\":\"\",\"role\":\"\",\"recorded\":false}")
                    .collect(Collectors.joining(",", "{\"peers\":{", "},\"removals\":{}}"));
            rows.batch().put(Space.META, MEMBERS, key(json));
        }
        rows.batch().delete(Space.META, NAMES).delete(Space.META, WRITERS);
    }

    private static String text(Rewriter rows, byte[] row) {
        byte[] value = rows.get(Space.META, row);
        return value == null ? "" : new String(value, StandardCharsets.UTF_8);
    }
}
