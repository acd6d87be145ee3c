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
package org.pinion.api.restapi;

import java.util.function.Supplier;
import org.pinion.json.ClusterResponses;
import org.pinion.json.document.Documents;
import org.pinion.json.model.records.ExportedRecord;
import org.pinion.spi.ConnectGraph;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.consensus.HistoryReport;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Payload;

/** The built-in responses whose schemas need reflection. A peer builds them when somebody asks for one, and not at its start. */
enum Responses implements Supplier<Payload> {
    ADDED_OUTPUT,
    ALERTS,
    BANDWIDTH_BY_PROTOCOL,
    BULK_RESULTS,
    CLUSTER_HEALTH,
    COMPACTED,
    CONNECT_GRAPH,
    EXPORT,
    FOLLOWER_TEMPLATE,
    GLOBAL_REPO_GC,
    IMPORTED,
    METRICS,
    PEER,
    PEERS,
    QUORUM,
    READINESS,
    READY,
    REMOVAL_PROGRESS,
    SETTING_DIFFERENCES,
    STATUS,
    STATUSES;

    @Override
    public Payload get() {
        return switch (this) {
            case ADDED_OUTPUT -> Payload.lines(RecordSchemas.ADDED_OUTPUT);
            case ALERTS -> Payload.json(ApiSchema.arrayOf(RecordSchemas.ALERT));
            case BANDWIDTH_BY_PROTOCOL -> Payload.json(RecordSchemas.BANDWIDTH_BY_PROTOCOL);
            case BULK_RESULTS -> Payload.lines(RecordSchemas.BULK_RESULT);
            case CLUSTER_HEALTH -> Payload.json(RecordSchemas.of(ClusterResponses.ClusterHealth.class));
            case COMPACTED -> Payload.json(RecordSchemas.of(HistoryReport.class));
            case CONNECT_GRAPH -> Payload.json(RecordSchemas.of(ConnectGraph.class));
            case EXPORT -> Payload.lines(ApiSchema.oneOf(Schemas.PIN, Documents.schema(ExportedRecord.class)));
            case FOLLOWER_TEMPLATE -> Payload.json(RecordSchemas.of(FollowerTemplate.class));
            case GLOBAL_REPO_GC -> Payload.json(RecordSchemas.GLOBAL_REPO_GC);
            case IMPORTED -> Payload.lines(RecordSchemas.of(PinsetImport.Progress.class));
            case METRICS -> Payload.json(ApiSchema.arrayOf(RecordSchemas.METRIC));
            case PEER -> Payload.json(RecordSchemas.PEER);
            case PEERS -> Payload.lines(RecordSchemas.PEER);
            case QUORUM -> Payload.json(RecordSchemas.of(QuorumState.class));
            case READINESS -> Payload.json(RecordSchemas.of(ClusterResponses.Readiness.class));
            case READY -> Payload.json(RecordSchemas.of(ClusterResponses.Ready.class));
            case REMOVAL_PROGRESS -> Payload.lines(RecordSchemas.of(PeerRemoval.Progress.class));
            case SETTING_DIFFERENCES -> Payload.json(ApiSchema.arrayOf(RecordSchemas.of(SettingDifference.class)));
            case STATUS -> Payload.json(RecordSchemas.GLOBAL_PIN_INFO);
            case STATUSES -> Payload.lines(RecordSchemas.GLOBAL_PIN_INFO);
        };
    }
}
