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
package org.pinion.cluster.joining;

import java.time.Duration;
import java.util.Optional;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.features.InstalledFeatures;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.DeclaredTables;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/** Records that the cluster requires authentication, and closes this peer's APIs when the records say so. Any thread. */
final class AuthenticationRecordJob {
    private static final String REQUIRED = "required";
    private static final Duration RETRY = Duration.ofSeconds(5);

    private final Part<ClusterConfig> config;
    private final Part<ApiAuthentication> server;
    private final TableRows<String> facts;
    private final TableRows<String> policy;
    private final DeclaredTables<String> credentials;
    private final Job job;

    AuthenticationRecordJob(LocalPeer peer) {
        config = peer.part(ClusterConfig.class);
        server = peer.part(ApiAuthentication.class);
        facts = Table.of(ApiAuthentication.TABLE, RowCodec.TEXT)
                .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, true))
                .open(peer.parts());
        policy = Table.of(ClusterPolicy.TABLE, RowCodec.TEXT).open(peer.parts());
        credentials = new DeclaredTables<>(
                peer.parts(), (policies, table) -> Optional.of(table).filter(policies::holdsCredentials));
        job = peer.job("access.required", JobScope.EVERY_PEER)
                .needs(config, server, facts.storage(), peer.part(Datastore.class))
                .build(run -> step());
    }

    void start() {
        facts.listen(key -> job.retryNow());
        policy.listen(key -> job.retryNow());
        credentials.listen(job::retryNow);
        server.listen(this::serverChanged);
        serverChanged();
        job.wake();
    }

    private void serverChanged() {
        ApiAuthentication running = server.now();
        if (running != null) {
            running.whenInUse().thenRun(job::retryNow);
        }
    }

    /** Closes the APIs, if the records require it, before it returns. Blocks on the disk. */
    void apply() {
        ApiAuthentication running = server.now();
        if (running != null
                && (policy.contains(ClusterPolicy.OIDC_ROW)
                        || hasTokensThatNobodyChecks()
                        || (config.get().joining().closedUntilJoined() && facts.contains(REQUIRED)))) {
            running.require();
        }
    }

    /** The bundle of the users closes the APIs at the first token. A peer without it must not stay open instead. */
    private boolean hasTokensThatNobodyChecks() {
        return InstalledFeatures.lacks(getClass(), "pinion-access-users")
                && !credentials.inUse().isEmpty();
    }

    private Next step() {
        apply();
        if (!server.get().isInUse()
                || facts.contains(REQUIRED)
                || config.get().settings().followerMode()) {
            return Next.IDLE;
        }
        if (facts.unwritable().isPresent()) {
            return Next.after(RETRY);
        }
        facts.put(REQUIRED, "");
        return Next.IDLE;
    }
}
