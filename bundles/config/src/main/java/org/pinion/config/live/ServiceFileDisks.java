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
package org.pinion.config.live;

import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import org.pinion.config.file.JsonTree;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.LoadedConfig;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.DiskConfig;

/** Keeps the disks in the datastore's section of service.json. Any thread. */
public final class ServiceFileDisks implements DiskConfig {
    private static final String KEY = "disks";

    private final RunningConfig config;

    public ServiceFileDisks(RunningConfig config) {
        this.config = config;
    }

    @Override
    public void change(UnaryOperator<List<String>> edit) {
        synchronized (config) {
            ConfigRevision running = config.current();
            String label = running.selection()
                    .store()
                    .map(store -> "datastore." + store.section())
                    .orElseThrow(() -> refused("this peer's datastore has no setting for them"));
            List<String> before = running.wanted(label).texts(KEY);
            List<String> after = edit.apply(before);
            config.saveObstacle().ifPresent(obstacle -> {
                throw refused(obstacle);
            });
            try {
                config.setAndSave(label + "." + KEY, JsonTree.compact(after));
            } catch (IOException failure) {
                throw refused("service.json cannot be written: " + LoadedConfig.text(failure));
            }
        }
    }

    private static ClusterException refused(String reason) {
        return new ClusterException(ErrorCode.BAD_REQUEST, "the disks cannot be changed: " + reason);
    }
}
