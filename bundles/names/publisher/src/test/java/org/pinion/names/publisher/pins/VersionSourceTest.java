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
package org.pinion.names.publisher.pins;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.names.common.owners.VersionSource;
import org.pinion.names.publisher.store.NameStoreFixture;
import org.pinion.names.publisher.store.SiteNamespace;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;

class VersionSourceTest extends NameStoreFixture {
    private final VersionSource source = new VersionSource(SiteNamespace.NAME, store, executors);

    private boolean restore(int content, String id) {
        return source.restore(cid(content), List.of(id), START);
    }

    @Test
    void aVersionOwnsItsContentUntilNewerOnesDisplaceIt() {
        OwnerId first =
                VersionSource.ownerId(store.namespace(), SITE, publish(SITE, 1).id());
        putHead(FOLLOW, false);
        publish(FOLLOW, 1);
        publish(SITE, 2);
        assertThat(source.owners(cid(1))).extracting(PinOwner::id).containsExactly(first);
        assertThat(source.hasEnded(cid(1), first.id())).isFalse();
        assertThat(List.of(cid(2), cid(3))).filteredOn(source::mayOwn).containsExactly(cid(2));

        publish(SITE, 3);
        assertThat(source.hasEnded(cid(1), first.id())).isTrue();
    }

    @Test
    void anAttemptIsGivenUpOnlyWhenItsTimeIsOverByBothClocks() {
        Instant late = START.plusSeconds(3600);
        store.put(SITE, attempt(1));
        source.expire(late, any -> true);
        executors.advance(Duration.ofMinutes(11));
        source.expire(START, any -> true);
        source.expire(late, ofAnotherPeer -> false);
        assertThat(store.get(SITE).unfinished()).hasSize(1);

        source.expire(late, any -> true);
        assertThat(store.get(SITE).unfinished()).isEmpty();
    }

    @Test
    void aSavedVersionReturnsOnlyIfItsNameKeepsItOrIsStillToBeRestored() {
        assertThat(List.of("site/old", "")).allMatch(id -> restore(1, id));
        publish(SITE, 2);
        store.put(SITE, attempt(1));

        assertThat(List.of("site/old", "")).noneMatch(id -> restore(1, id)).allMatch(id -> restore(2, id));
    }
}
