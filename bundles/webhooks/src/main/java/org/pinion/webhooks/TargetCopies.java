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
package org.pinion.webhooks;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.part.Part;

/**
 * The URLs and secrets that other peers have handed over, because this peer does not get their sealing secret. They stay in its datastore,
 * out of the records and so out of the backups. Any thread; blocks on the disk.
 *
 * <pre>
 * META  webhooks/copies/ID = the URL, a line break and the secret
 * </pre>
 */
record TargetCopies(Part<Datastore> store) {
    private static final String PREFIX = "webhooks/copies/";

    Optional<String> get(String id) {
        return Optional.ofNullable(store.now())
                .map(disk -> disk.get(Space.META, key(id)))
                .map(row -> new String(row, StandardCharsets.UTF_8));
    }

    void put(String id, String urlAndSecret) {
        store.get()
                .write(
                        new WriteBatch(Purpose.RECORDS)
                                .put(Space.META, key(id), urlAndSecret.getBytes(StandardCharsets.UTF_8)),
                        Datastore.Durability.SYNC);
    }

    void delete(String id) {
        store.get().write(new WriteBatch(Purpose.MAKING_ROOM).delete(Space.META, key(id)), Datastore.Durability.LATER);
    }

    /** The first IDs, up to a limit. */
    List<String> ids(int limit) {
        return store.get()
                .scan(Space.META, key(""), "webhooks/copies0".getBytes(StandardCharsets.US_ASCII))
                .map(row -> new String(row.key(), StandardCharsets.UTF_8).substring(PREFIX.length()))
                .take(limit);
    }

    private static byte[] key(String id) {
        return (PREFIX + id).getBytes(StandardCharsets.UTF_8);
    }
}
