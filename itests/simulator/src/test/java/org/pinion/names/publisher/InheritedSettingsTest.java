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
package org.pinion.names.publisher;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.spi.names.SiteOptions;

/** The third peer publishes while it is cut off, and lacks what was chosen meanwhile. */
class InheritedSettingsTest extends NamesFixture {
    private void reunite() {
        cluster.partition();
        cluster.run(Duration.ofMinutes(2));
    }

    /** The newest version as its row has it, and so as release 0.3.0 reads it. */
    private NameVersion newest() {
        return second.records().scan("names", "blog version ").take(100).stream()
                .map(row -> (NameVersion) NameStore.decode(row.key(), row.value()))
                .max(Comparator.comparingLong(NameVersion::sequence))
                .orElseThrow();
    }

    @Test
    void aPublishInheritsWhatItLeavesOutAndKeepsWhatItGives() {
        separate(third);
        first.publish(
                "one",
                "keep=5",
                "ttl=7m",
                "clean-urls=false",
                "metadata=team=web",
                "replication-min=2",
                "replication-max=2");
        List.of("two", "three", "four").forEach(first::publish);

        third.publish("five", "not-found-page=false");
        reunite();

        assertThat(settledPins()).hasSize(5);
        assertThat(newest().cid()).isEqualTo(cid("five"));
        assertThat(newest().policy().limit()).isEqualTo(5);
        assertThat(newest().policy().ttl()).hasMinutes(7);
        assertThat(newest().details().options().site()).isEqualTo(new SiteOptions(false, false));
        assertThat(settledPins().get(cid("five")).options())
                .matches(terms -> terms.replicationMin() == 2
                        && "web".equals(terms.metadata().get("team")));
    }

    @Test
    void aRollbackDoesNotBringBackAnOutdatedNumber() {
        first.publish("one", "keep=2");
        first.publish("two");
        separate(third);
        first.publish("three", "keep=5");
        first.publish("four");

        third.finish(third.call("NameRollback", "name=blog"));
        reunite();

        assertThat(third.target()).contains("/ipfs/" + cid("one"));
        assertThat(settledPins()).hasSize(4);
    }
}
