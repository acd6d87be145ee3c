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
package org.pinion.access.remote;

import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.toolkit.internal.SecretReplacement;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;
import org.slf4j.LoggerFactory;

/** Replaces the certificate authority after a removal, also while remote access is closed: its clients still trust the former one. */
record AuthorityReplacement(AuthorityStore authorities, RemoteListeners listeners, Commits commits)
        implements SecretReplacement {
    @Override
    public SecretReplacement.Secret secret() {
        return SecretReplacement.Secret.AUTHORITY;
    }

    @Override
    public void erasedBy(PeerId removed) {
        try {
            Commit commit = commits.begin();
            if (authorities.forgetHolder(commit, removed)) {
                commit.commit(Durability.MAJORITY_IF_REACHABLE);
            }
        } catch (ClusterException e) {
            LoggerFactory.getLogger("org.pinion.access.remote")
                    .warn(
                            "{} has erased the authority's key, but health will report it as exposed: {}",
                            removed,
                            e.getMessage());
        }
    }

    @Override
    public Optional<String> replace(PeerId removed, SecretReplacement.Cause cause) {
        if (authorities.current().isEmpty()
                || (cause == SecretReplacement.Cause.REPEATED
                        && !authorities.formerHolders().contains(removed))) {
            return Optional.empty();
        }
        Commit commit = commits.begin();
        authorities.replace(commit);
        commit.commit(Durability.MAJORITY_IF_REACHABLE);
        String login = listeners
                .url(RemoteApi.REST.apiName, "")
                .map(url -> "\"ipfs-cluster-ctl login --fingerprint "
                        + authorities.current().orElseThrow().fingerprint() + " '" + url + "'\"")
                .orElse("the command that \"remote open\" prints");
        return Optional.of(
                "Every client that trusts it has to sign in again with " + login
                        + ". Browsers and S3 clients need the output of \"remote certificate\"; delete the former certificate there.");
    }
}
