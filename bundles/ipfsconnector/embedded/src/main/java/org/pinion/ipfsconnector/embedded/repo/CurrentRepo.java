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
package org.pinion.ipfsconnector.embedded.repo;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.part.Part;

/** Opens the repository of the current datastore, which may be unavailable or be replaced. Thread-safe. */
public final class CurrentRepo {
    private final Part<Datastore> datastore;
    private final Function<Datastore, NodeRepo> opener;
    /** Has one entry, except while the datastore is being replaced. */
    private final Map<Datastore, NodeRepo> opened = new ConcurrentHashMap<>();

    /**
     * Opens the repository lazily.
     *
     * @param opener called once for each datastore
     */
    public CurrentRepo(Part<Datastore> datastore, Function<Datastore, NodeRepo> opener) {
        this.datastore = datastore;
        this.opener = opener;
        datastore.listen(() -> opened.forEach((one, repo) -> {
            if (!one.equals(datastore.now()) && opened.remove(one, repo)) {
                repo.blocks().close();
            }
        }));
    }

    /** Stops running garbage collections from deleting. */
    public void close() {
        for (NodeRepo repo : opened.values()) {
            repo.blocks().close();
            repo.blocks().awaitWrites();
            repo.pins().close();
        }
    }

    /** Returns the repository, or null while the datastore is unavailable. */
    public @Nullable NodeRepo now() {
        Datastore current = datastore.now();
        return current == null ? null : of(current);
    }

    /** Returns the repository; blocks while the datastore is unavailable. */
    public NodeRepo get() {
        return of(datastore.get());
    }

    /** Runs a task now, or when the datastore becomes available. Never blocks. */
    public <R> CompletionStage<R> call(Function<NodeRepo, ? extends CompletionStage<R>> task) {
        return datastore.call(current -> task.apply(of(current)));
    }

    private NodeRepo of(Datastore current) {
        return opened.computeIfAbsent(current, opener);
    }
}
