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
package org.pinion.access.requests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.toolkit.guard.Guard;

class QuotaGuardTest extends RequestRecordsFixture {

    @Test
    void theGuardIsInUseFromTheFirstQuotaOn() {
        QuotaGuard.provide(services.quotas(), services.parts(), executors);
        Guard guard = registry.part(Guard.class).get();
        List<Guard.Use> uses = new ArrayList<>(List.of(guard.use()));
        guard.listen(() -> uses.add(guard.use()));

        services.quotas().set("alice", new Quota(1000, Quota.UNLIMITED, Quota.UNLIMITED));

        assertThat(uses).containsExactly(Guard.Use.UNUSED, Guard.Use.IN_USE);
        assertThat(guard.aspects()).containsExactly(Guard.Aspect.ALLOWANCE);
    }
}
