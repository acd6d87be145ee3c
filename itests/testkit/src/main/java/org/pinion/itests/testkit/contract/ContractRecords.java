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
package org.pinion.itests.testkit.contract;

import static org.pinion.itests.testkit.contract.Stages.await;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Write;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordCounter;
import org.pinion.spi.records.RecordCounts;
import org.pinion.spi.records.RecordReader;

/** The records of one peer, as the contract tests use them. The rows are in {@link #TABLE}. */
record ContractRecords(ClusterRecords records) {
    static final String TABLE = "contract";
    static final RecordCounter BYTES_BY_USER = new RecordCounter("contract-bytes", TABLE, "", "user", "size");

    static Write put(String key, String value) {
        return new Write(TABLE, key, value.getBytes(StandardCharsets.UTF_8));
    }

    static Write putCounted(String key, String user, int size) {
        return put(key, "{\"user\":\"" + user + "\",\"size\":" + size + "}");
    }

    static Write delete(String key) {
        return new Write(TABLE, key, null);
    }

    static RecordCommit.Condition firstKey(String prefix, String key) {
        return new RecordCommit.Condition(TABLE, prefix, key);
    }

    static List<String> keys(RecordReader reader) {
        return reader.scan(TABLE, "", "").map(ClusterRecord::key).take(RecordCommit.MAX_WRITES);
    }

    RecordCommits commits() {
        return (RecordCommits) records;
    }

    CompletionStage<RecordCommit.Outcome> begin(Durability durability, Write... writes) {
        return commits().commit(new RecordCommit(List.of(writes), durability));
    }

    RecordCommit.Outcome commit(Write... writes) {
        return await(begin(Durability.MAJORITY, writes));
    }

    CompletionStage<RecordCommit.Outcome> beginIf(List<RecordCommit.Condition> conditions, Write... writes) {
        return commits().commit(new RecordCommit(List.of(writes), Durability.MAJORITY, conditions));
    }

    RecordReader barrier() {
        return await(commits().barrier());
    }

    List<String> localKeys() {
        return keys(RecordReader.of(records));
    }

    Map<String, RecordCounts.Count> counts() {
        return ((RecordCounts) records).counts(BYTES_BY_USER);
    }
}
