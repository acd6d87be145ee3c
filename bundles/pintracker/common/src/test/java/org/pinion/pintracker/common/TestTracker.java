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
package org.pinion.pintracker.common;

import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.spi.PinInfo;

/** What all trackers have in common, with rows in the datastore and nothing of its own. */
final class TestTracker extends AbstractTracker {
    TestTracker(TrackerWorld world) {
        super(
                new Kind("pintracker.test", stored -> stored, TrackerSettings.DEFAULT, TrackRow::lost),
                world.services.context(),
                world.executors,
                world.secrets);
    }

    void reconfigure(TrackerSettings changed) {
        settings(changed);
    }

    @Override
    public CompletionStage<PinInfo> status(Cid cid) {
        return known(cid);
    }
}
