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
package org.pinion.api.common.pins;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;

/**
 * The same change of several pins, of which none is made when one cannot be. Calls block.
 *
 * @param done what the change is called in messages
 * @param isRefused whether the cluster refuses that one
 * @param make asks the cluster
 */
record PinChange(String done, Predicate<Cid> isRefused, Function<Cid, CompletionStage<Pin>> make) {
    /** Changes under way of one request. */
    private static final int AT_ONCE = 256;

    /** Changes each CID once. */
    void of(List<Cid> given) {
        Set<Cid> cids = new LinkedHashSet<>(given);
        // the cluster says why, and does so before anything is changed
        cids.stream().filter(isRefused).findFirst().ifPresent(cid -> {
            await(make.apply(cid), cids.size() == 1 ? "" : cid + ": ");
        });
        Iterator<Cid> waiting = cids.iterator();
        Deque<Change> underWay = new ArrayDeque<>();
        int changed = 0;
        while (waiting.hasNext() || !underWay.isEmpty()) {
            if (waiting.hasNext() && underWay.size() < AT_ONCE) {
                Cid cid = waiting.next();
                underWay.add(new Change(cid, make.apply(cid)));
            } else {
                Change next = underWay.remove();
                String where = done + " " + changed + " of " + cids.size() + ", then " + next.cid + ": ";
                await(next.result, cids.size() == 1 ? "" : where);
                changed++;
            }
        }
    }

    private static void await(CompletionStage<Pin> result, String prefix) {
        try {
            KuboReplies.await(result);
        } catch (ClusterException e) {
            throw prefix.isEmpty() ? e : new ClusterException(e.code(), prefix + e.getMessage(), e);
        }
    }

    private record Change(Cid cid, CompletionStage<Pin> result) {}
}
