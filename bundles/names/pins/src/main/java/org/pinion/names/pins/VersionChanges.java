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
package org.pinion.names.pins;

import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.common.store.NameChanges;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionEnd;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.internal.PinNames;

/** Ends and edits the kept versions of a name. Any thread; blocks. */
record VersionChanges(PinNamesModule module) {
    /**
     * Ends the versions whose content passes a test, and returns that content. The live one goes last, so that no
     * older one becomes live between two commits.
     */
    List<Cid> end(PinName name, Predicate<Cid> selected, boolean byOwner) {
        List<Cid> ended = module.locks().call(name.key(), () -> {
            List<NameVersion> ending = module.store().read(name.key()).keptVersions().stream()
                    .filter(version -> selected.test(version.cid()))
                    .toList();
            NameChanges ends = module.store().change(name.key());
            for (int i = ending.size() - 1; i >= 0; i--) {
                ends.end(ending.get(i).id(), module.now(), byOwner);
            }
            ends.commit(RecordCommit.Durability.MAJORITY_IF_REACHABLE);
            return ending.stream().map(NameVersion::cid).toList();
        });
        ended.forEach(module.pins()::reconcile);
        return ended;
    }

    /** As {@link PinNames#edit}; false if the name with that key does not keep the CID. */
    boolean edit(Caller caller, String key, Cid cid, PinOptions given) {
        module.terms().checkMayChange(caller);
        if (given.mode() == PinMode.DIRECT) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "the version " + cid + " is recursive and cannot become direct; unpin it first");
        }
        PinOptions terms = module.terms().check(caller, given);
        return module.locks().call(key, () -> {
            Optional<NameVersion> kept = module.store().read(key).keptVersions().stream()
                    .filter(version -> version.cid().equals(cid))
                    .findFirst();
            kept.ifPresent(version -> edit(key, version, terms, given.userAllocations()));
            return kept.isPresent();
        });
    }

    private void edit(String key, NameVersion version, PinOptions terms, List<PeerId> preferred) {
        VersionPolicy policy = version.policy();
        Pin wanted = Pin.of(
                version.cid(), terms.toBuilder().userAllocations(preferred).build());
        if (!terms.name().equals(policy.terms().name())) {
            module.plainPins().adopt(version.owner(), wanted);
            module.store().put(key, new VersionEnd(version.id(), module.now(), false));
            module.pins().reconcile(version.cid());
            return;
        }
        module.store().put(key, version.withPolicy(policy.withTerms(terms)));
        try {
            module.pins().claim(key, version.id(), wanted);
        } catch (ClusterException refused) {
            module.store().put(key, version);
            throw refused;
        }
    }
}
