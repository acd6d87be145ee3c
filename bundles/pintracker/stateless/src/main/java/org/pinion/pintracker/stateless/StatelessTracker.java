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
package org.pinion.pintracker.stateless;

import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.AbstractTracker;
import org.pinion.pintracker.common.TrackRow;
import org.pinion.pintracker.common.TrackerSettings;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.PinCount;
import org.pinion.spi.pintracker.internal.PinReconciler;

/**
 * Pins on this peer's IPFS node what the pin set allocates to it, and unpins the rest. It stores only the results of
 * operations; everything else is derived from the pin set and the node's responses.
 */
@Component(
        name = "org.pinion.pintracker.stateless",
        immediate = true,
        service = {
            PinTracker.class,
            PinsetListener.class,
            PinCount.class,
            PinReconciler.class,
            FigureSource.class,
            ProblemSource.class
        },
        configurationPid = "org.pinion.pintracker.stateless",
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class StatelessTracker extends AbstractTracker {
    private static final String SECTION = "statelesstracker";

    /** Starts the tracker with its section of service.json. */
    @Activate
    public StatelessTracker(
            BundleContext context,
            Map<String, Object> properties,
            @Reference Executors executors,
            @Reference Secrets secrets) {
        super(
                new Kind(
                        "pintracker.stateless",
                        stored -> stored,
                        TrackerSettings.of(properties, SECTION),
                        TrackRow::lost),
                context,
                executors,
                secrets);
    }

    /** Applies changed settings without a restart. */
    @Modified
    void modified(Map<String, Object> properties) {
        settings(TrackerSettings.of(properties, SECTION));
    }

    /** Cancels all operations. A successor resumes them from the pin set and the rows. */
    @Deactivate
    void close() {
        stop();
    }

    /** The status of one CID is checked with the IPFS node, as in the reference. */
    @Override
    public CompletionStage<PinInfo> status(Cid cid) {
        return status(cid, InlinePermit.NONE);
    }

    @Override
    public CompletionStage<PinInfo> status(Cid cid, InlinePermit permit) {
        return checked(cid, permit);
    }

    @Override
    public Cursor<PinInfo> statusAll(StatusFilter filter) {
        refresh(filter);
        return super.statusAll(filter);
    }
}
