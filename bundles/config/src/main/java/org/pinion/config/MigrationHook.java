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
package org.pinion.config;

import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;
import org.osgi.framework.ServiceEvent;
import org.osgi.framework.ServiceReference;
import org.osgi.framework.ServiceRegistration;
import org.osgi.framework.hooks.service.EventListenerHook;
import org.osgi.framework.hooks.service.FindHook;
import org.osgi.framework.hooks.service.ListenerHook.ListenerInfo;
import org.pinion.common.migration.Migrations;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Migrates a third party's datastore before any bundle finds it, and hides it if that fails. Pinion's own datastores do that before they
 * register. Any thread; blocks while the migration runs.
 */
final class MigrationHook implements EventListenerHook, FindHook {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.config");

    private final BundleContext context;

    private MigrationHook(BundleContext context) {
        this.context = context;
    }

    static ServiceRegistration<?> register(BundleContext context) {
        String[] hooks = {EventListenerHook.class.getName(), FindHook.class.getName()};
        return context.registerService(hooks, new MigrationHook(context), null);
    }

    @Override
    public void event(ServiceEvent event, Map<BundleContext, Collection<ListenerInfo>> listeners) {
        if (event.getType() != ServiceEvent.UNREGISTERING && !isUsable(event.getServiceReference())) {
            listeners.clear();
        }
    }

    @Override
    public void find(
            BundleContext finder,
            @Nullable String name,
            @Nullable String filter,
            boolean allServices,
            Collection<ServiceReference<?>> references) {
        // A listing of all services must neither open the datastore nor wait for it.
        if ((name + filter).contains(Datastore.class.getName())) {
            references.removeIf(reference -> !isUsable(reference));
        }
    }

    private boolean isUsable(ServiceReference<?> reference) {
        if (!Arrays.asList((String[]) reference.getProperty(Constants.OBJECTCLASS))
                .contains(Datastore.class.getName())) {
            return true;
        }
        // The service is never given back, because its component would close the store only to open it for the next
        // bundle.
        if (!(context.getService(reference) instanceof Datastore store)) {
            return false;
        }
        try {
            synchronized (store) {
                Migrations.run(store, "the bundle " + reference.getBundle(), LOG::info);
            }
            return true;
        } catch (ClusterException e) {
            LOG.error("the datastore is not used until the peer is restarted: {}", e.getMessage());
            return false;
        }
    }
}
