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
package org.pinion.claims;

import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.internal.ClaimHistory;
import org.pinion.toolkit.internal.EndedOwners;
import org.pinion.toolkit.internal.ReadRights;
import org.pinion.toolkit.internal.TrashReach;
import org.pinion.toolkit.internal.UserTrash;

/** Gives each {@link ClaimKind} its part of the ledger, and registers the services that span all kinds. */
@Component(
        name = "org.pinion.claims",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class ClaimsComponent {
    private final BundleContext context;
    private final Executors executors;
    private final Parts parts;
    private final Ledger ledger;
    private final List<ClaimKind> registered;

    /** The services that it uses need not be available yet. */
    @Activate
    public ClaimsComponent(BundleContext context, @Reference Executors executors) {
        this.context = context;
        this.executors = executors;
        parts = new Parts(context);
        ledger = new Ledger(parts, executors);
        parts.provide(TrashReach.class, ledger);
        registered = parts.all(ClaimKind.class, this::kindsChanged);
        kindsChanged();
        parts.provide(Claims.class, ledger);
        parts.provide(ClaimHistory.class, new LedgerHistory(ledger, parts));
        parts.provide(EndedOwners.class, ledger);
        parts.provide(UsageSource.class, ledger);
        parts.provide(UserTrash.class, ledger.trash());
        parts.provide(ReadRights.class, new ReadCheck(ledger, parts, executors));
    }

    private void kindsChanged() {
        // The first changes are reported while the list is still being opened.
        List<ClaimKind> kinds = registered;
        if (kinds != null) {
            ledger.follow(kinds, kind -> new KindLedger(ledger, kind, new Parts(context), executors));
        }
    }

    /** The claims keep their pins while the bundle is stopped. */
    @Deactivate
    public void close() {
        parts.close();
        ledger.kinds().forEach(KindLedger::close);
    }
}
