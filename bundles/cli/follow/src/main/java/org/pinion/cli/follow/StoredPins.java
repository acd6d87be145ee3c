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
package org.pinion.cli.follow;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.Providers;
import org.pinion.cli.launcher.StoppedPeer;
import org.pinion.json.PlainJson;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.OfflineState;

/** The pins that a peer knows of which does not run. Takes them as lines of JSON; for any number of pins. */
final class StoredPins extends OutputStream {
    private final Each each;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream(1 << 10);

    private StoredPins(Each each) {
        this.each = each;
    }

    /** What is done with a pin. */
    @FunctionalInterface
    interface Each {
        /** Does it; the name may be empty. */
        void accept(String cid, String name) throws IOException;
    }

    /**
     * Reads them all.
     *
     * @param doing what for, for messages
     */
    static void forEach(ClusterCommand command, String doing, Each each) throws IOException {
        StoppedPeer.open(
                command.surroundings,
                FollowCommand.NAME,
                command.cluster.folder(),
                FollowedCluster.STORED,
                doing,
                (files, store) -> {
                    try (OutputStream rows = new StoredPins(each)) {
                        Providers.one(OfflineState.class).exportTo(store, rows, Privacy.PUBLIC);
                    }
                });
    }

    @Override
    public void write(int next) throws IOException {
        if (next == '\n') {
            row();
            line.reset();
        } else {
            line.write(next);
        }
    }

    private void row() throws IOException {
        Map<String, @Nullable Object> pin = PlainJson.readObject(line.toByteArray());
        each.accept(String.valueOf(pin.get("cid")), String.valueOf(pin.get("name")));
    }
}
