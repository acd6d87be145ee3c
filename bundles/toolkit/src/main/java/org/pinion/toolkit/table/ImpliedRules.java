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
package org.pinion.toolkit.table;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The declarations that are never stored. They apply to a table that has no row in
 * {@link TablePolicies#TABLE}. The list is a data format and never changes: a table declares new rules through {@link Table}.
 */
final class ImpliedRules {
    private static final String DECLARATIONS = """
            admission WITHDRAWAL reserve
            authentication ADD_MISSING reserve
            denylist WITHDRAWAL reserve guard:denylist
            history-readers ADD_MISSING
            invited-peers WITHDRAWAL reserve value:trusted:add_missing:false
            job-pauses SKIP reserve
            members SKIP reserve
            names REPLACE key:+head+-:add_missing:true key:+status+-:skip:false restored-by-bundle sealed
            peer-states SKIP reserve
            policy REPLACE reserve sealed
            rebalance SKIP
            removed-members SKIP reserve
            repair SKIP reserve
            request-ends REPLACE reserve
            revocations WITHDRAWAL reserve
            sealing-holders SKIP
            sealing-secrets ADD_MISSING
            token-uses ADD_MISSING
            tokens REPLACE credentials
            user-unpins REPLACE reserve
            webhooks REPLACE sealed
            webhooks-disabled SKIP
            """;

    /** By table. */
    static final Map<String, TableRules> ALL = DECLARATIONS
            .lines()
            .map(line -> line.split(" ", 2))
            .collect(Collectors.toUnmodifiableMap(
                    words -> words[0], words -> TableRules.decode(words[1].getBytes(StandardCharsets.UTF_8))));

    private ImpliedRules() {}
}
