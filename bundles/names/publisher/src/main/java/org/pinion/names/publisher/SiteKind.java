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
package org.pinion.names.publisher;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.names.common.owners.VersionKind;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.publisher.store.SiteNamespace;
import org.pinion.spi.access.Caller;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.UndoRules;
import org.pinion.toolkit.internal.SiteNames;

/** The versions of sites, or those of followed names, as claims. Thread-safe. */
final class SiteKind extends VersionKind {
    private final NameStore store;
    private final Parts parts;
    private final NamesComponent component;
    private final boolean isFollow;
    private @Nullable List<OwnerSource> sources;

    SiteKind(String kind, NameStore store, NamesComponent component, Parts parts, Executors executors) {
        super(new Traits(kind, false, kind.equals(SiteNamespace.NAME), true), store.rows(), parts, executors);
        this.store = store;
        this.parts = parts;
        this.component = component;
        isFollow = kind.equals(SiteNamespace.FOLLOW);
    }

    @Override
    protected NameStore store() {
        return store;
    }

    @Override
    protected NameStore storeIfLoaded() {
        return store;
    }

    @Override
    protected boolean covers(String name) {
        return name.startsWith("/") == isFollow;
    }

    /** An unlisted version can be that of a follow, and the ledger starts and stops its kinds one by one. */
    @Override
    protected synchronized boolean listsAllVersions() {
        if (sources == null) {
            sources = parts.all(OwnerSource.class, () -> {});
        }
        return !isFollow && sources.stream().anyMatch(source -> source.kind().equals(SiteNamespace.FOLLOW));
    }

    @Override
    protected String user(String name, String versionOwner) {
        return isFollow ? "" : SiteNames.owner(name);
    }

    /** Anybody may read what a site keeps, and whoever may publish it can bring an earlier version back. */
    @Override
    public boolean opens(Claim claim, Caller caller) {
        return !isFollow
                && ((claim.isLive() && claim.type() == Claim.Type.CONTENT)
                        || super.opens(claim, caller)
                        || SiteNames.mayChange(claim.key(), caller));
    }

    /** A pin with the site's own name would make that name ambiguous. */
    @Override
    protected String plainName(Claim version) {
        return version.title();
    }

    @Override
    protected void checkMayChange(String name, Caller caller) {
        component.changes().checkMayChange(name, caller);
    }

    @Override
    protected void switchBack(VersionHistory history, NameVersion version, UndoRules.Restore how) {
        component.changes().switchBack(history, version, how);
    }

    @Override
    protected void remove(VersionHistory history) {
        component.changes().remove(history.name());
    }

    @Override
    public List<String> handOver(String from, String to) {
        return isFollow ? List.of() : component.changes().handOver(from, to);
    }
}
