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
package org.pinion.toolkit.credential;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.reflect.Proxy;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.AgreedTime;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;

/** The rules that need no cluster. The simulator has the others. */
class CredentialsTest {
    private final ManualExecutors time = new ManualExecutors();
    private final Instant start = time.clock().instant();
    private final TestServices services = new TestServices();
    private final MemoryClusterRecords records = new MemoryClusterRecords();
    private final Credentials<Pass> passes = CredentialKind.of(
                    Table.of("passes", RowCodec.json(Pass.class)),
                    "pass-revocations",
                    pass -> new Credential(pass.id, null, pass.expires, pass.parent))
            .open(new Parts(services.context()), time);

    record Pass(
            String id,
            Instant expires,
            @DocumentField(optional = true) @Nullable String parent) {}

    CredentialsTest() {
        services.put(
                AgreedTime.class,
                () -> Optional.of(new AgreedTime.Medians(
                        time.clock().instant(), time.clock().instant())));
    }

    @Test
    void aConsensusWithoutCommitsIssuesAndRevokes() {
        services.put(ClusterRecords.class, (ClusterRecords) Proxy.newProxyInstance(
                ClusterRecords.class.getClassLoader(),
                new Class<?>[] {ClusterRecords.class},
                (self, method, arguments) -> method.invoke(records, arguments)));

        passes.issue(new Pass("a", start.plusSeconds(60), null));
        assertThat(passes.find("a").orElseThrow().isValid(start)).isTrue();
        assertThat(passes.find("b")).isEmpty();

        assertThat(passes.revoke("a")).isPresent();
        assertThat(passes.revoke("b")).isEmpty();
        assertThat(passes.find("a").orElseThrow().isRevoked()).isTrue();
    }

    @Test
    void aRunningRequestEndsWithTheExpiryOrTheParentsRevocation() {
        records.registerIn(services);
        passes.issue(new Pass("parent", start.plusSeconds(600), null));
        passes.issue(new Pass("brief", start.plusSeconds(60), null));
        passes.issue(new Pass("child", start.plusSeconds(600), "parent"));
        Caller brief = authorize("brief");
        Caller child = authorize("child");

        time.advance(Duration.ofSeconds(60));
        assertThat(passes.isStillValid(brief)).isFalse();
        assertThat(passes.isStillValid(child)).isTrue();

        passes.revoke("parent");
        assertThat(passes.isStillValid(child)).isFalse();
    }

    private Caller authorize(String id) {
        return passes.find(id).orElseThrow().authorize(Caller.user("ada", Role.READ, "pass " + id), start);
    }

    @Test
    void aCredentialCannotOutlastItsParent() {
        records.registerIn(services);
        passes.issue(new Pass("parent", start.plusSeconds(60), null));

        assertThatThrownBy(() -> passes.issue(new Pass("child", start.plusSeconds(61), "parent")))
                .hasMessageContaining("as its parent does");
    }

    @Test
    void aRevocationWithoutItsRowIsPrunedOnlyIfItNamesAnExpiry() {
        records.registerIn(services);
        records.put("pass-revocations", "expired", start.toString().getBytes(StandardCharsets.UTF_8));
        records.put("pass-revocations", "lasting", new byte[0]);
        records.put("pass-revocations", "damaged", new byte[] {1});
        passes.list("").close();

        time.advance(Duration.ofHours(23));
        assertThat(records.get("pass-revocations", "expired")).isPresent();
        time.advance(Duration.ofHours(1));

        assertThat(records.scan("pass-revocations", "").map(row -> row.key()).take(3))
                .containsExactly("damaged", "lasting");
    }
}
