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

import java.util.List;
import org.junit.jupiter.api.Test;

class OwnWritesTest extends RequestRecordsFixture {

    @Test
    void aConcurrentRequestForTheSameContentIsNoOwnWrite() {
        OwnWrites writes = new OwnWrites();
        Request own = request("alice", 1);
        writes.begin(own);
        assertThat(List.of(own.key(), request("alice", 1).key()))
                .filteredOn(writes::includes)
                .containsExactly(own.key());

        writes.end(own);
        assertThat(writes.includes(own.key())).isFalse();
    }
}
