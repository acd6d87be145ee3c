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
package org.pinion.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;

import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.RepoGc;
import org.pinion.spi.RepoGc.Removed;
import org.pinion.spi.RepoStat;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsRepo;

/** A garbage collection reports what it removed, even if that is a lot or the run fails. */
class GarbageCollectionTest {
    private final Fakes fakes = new Fakes();
    private final HealthService health = new HealthService(
            fakes.peer, new PeerReadiness(fakes.peer, () -> {}, () -> {}), new AlertHistory(fakes.peer));

    @Test
    void manyBlocksAreCounted() {
        fakes.services.put(IpfsRepo.class, repo(1_000_000, false));
        RepoGc result = Fakes.now(health.collectGarbageLocal());
        assertThat(result.keys()).hasSize(RepoGc.MOST_NAMED);
        assertThat(result.more()).isEqualTo(900_000);
        assertThat(result.error()).isEmpty();
    }

    @Test
    void whatWasRemovedBeforeAFailureIsTold() {
        fakes.services.put(IpfsRepo.class, repo(3, true));
        RepoGc result = Fakes.now(health.collectGarbageLocal());
        assertThat(result.keys()).hasSize(3);
        assertThat(result.error()).isEqualTo("the node went away");
        fakes.services.put(IpfsRepo.class, repo(0, true));
        assertThat(Fakes.now(health.collectGarbage()).get(0).error()).isEqualTo("the node went away");
    }

    @Test
    void answerOfAllPeersIsBounded() {
        fakes.services.put(IpfsRepo.class, repo(0, false));
        for (int i = 2; i <= 6; i++) {
            RepoGc large = new RepoGc(peer(i), "", Collections.nCopies(RepoGc.MOST_NAMED, new Removed(cid(1), "")), "");
            fakes.consensus.peers.add(peer(i));
            fakes.rpc.answers.put(peer(i), method -> large);
        }
        List<RepoGc> all = Fakes.now(health.collectGarbage());
        assertThat(all).hasSize(6).first().extracting(RepoGc::peer).isEqualTo(SELF);
        assertThat(all.stream().mapToInt(one -> one.keys().size()).sum()).isEqualTo(200_000);
        assertThat(all.stream().mapToLong(RepoGc::more).sum()).isEqualTo(300_000);
    }

    private static IpfsRepo repo(int blocks, boolean fails) {
        return new IpfsRepo() {
            @Override
            public CompletableFuture<RepoStat> stat() {
                return CompletableFuture.completedFuture(new RepoStat(0, 0));
            }

            @Override
            public Cursor<Removed> collectGarbage() {
                int[] left = {blocks};
                return new Cursor<>() {
                    @Override
                    public Removed next() {
                        if (left[0]-- > 0) {
                            return new Removed(cid(1), "");
                        }
                        if (fails) {
                            throw new ClusterException(ErrorCode.UNAVAILABLE, "the node went away");
                        }
                        return null;
                    }

                    @Override
                    public void close() {}
                };
            }
        };
    }
}
