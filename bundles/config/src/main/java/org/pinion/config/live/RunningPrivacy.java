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
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.pinion.config.load.PeerMarks;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;

/** Changes the privacy marks through the running configuration, so that the components follow them like any setting. Any thread. */
public final class RunningPrivacy implements LocalPrivacy {
    private final RunningConfig config;

    /** Every request asks for the privacy, and finding it parses each mark. */
    private volatile Map.@Nullable Entry<PeerMarks, Privacy> last;

    public RunningPrivacy(RunningConfig config) {
        this.config = config;
    }

    @Override
    public PrivacyMarks marks() {
        return config.current().loaded().marks().marks();
    }

    @Override
    public Privacy ofContent() {
        PeerMarks marks = config.current().loaded().marks();
        Map.Entry<PeerMarks, Privacy> known = last;
        if (known == null || !known.getKey().equals(marks)) {
            known = Map.entry(marks, marks.ofContent());
            last = known;
        }
        return known.getValue();
    }

    @Override
    public Privacy configured() {
        return config.current().loaded().marks().configured();
    }

    @Override
    public boolean controlsNode() {
        return config.current().runs("ipfs_connector.embedded");
    }

    @Override
    public void change(UnaryOperator<PrivacyMarks> edit) {
        config.changeMarks(edit);
    }

    @Override
    public void save() throws IOException {
        config.saveMarks();
    }
}
