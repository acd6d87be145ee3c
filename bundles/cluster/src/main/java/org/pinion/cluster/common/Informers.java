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
package org.pinion.cluster.common;

import static org.osgi.service.component.annotations.ReferenceCardinality.MULTIPLE;
import static org.osgi.service.component.annotations.ReferencePolicy.DYNAMIC;
import static org.osgi.service.component.annotations.ReferencePolicyOption.GREEDY;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.informer.Informer;

/** All informers of this peer. Any thread. */
@Component(name = "org.pinion.cluster.Informers", service = Informers.class)
public final class Informers {
    private final List<Informer> all = new CopyOnWriteArrayList<>();
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();
    private volatile Runnable settingsListener = () -> {};

    /** None is there yet. */
    @Activate
    public Informers() {}

    public List<Informer> all() {
        return all;
    }

    /** Calls {@code listener} after one came or went. */
    public void listen(Runnable listener) {
        listeners.add(listener);
    }

    /** Calls {@code listener} after one took other settings: what it says may differ now. There is one listener. */
    public void whenSettingsChange(Runnable listener) {
        settingsListener = listener;
    }

    /** Calls nobody any more. */
    public void forgetListeners() {
        listeners.clear();
        settingsListener = () -> {};
    }

    @Reference(policy = DYNAMIC, policyOption = GREEDY, cardinality = MULTIPLE, unbind = "remove", updated = "changed")
    public void add(Informer came) {
        all.add(came);
        listeners.forEach(Runnable::run);
    }

    void changed(Informer changed) {
        settingsListener.run();
    }

    public void remove(Informer gone) {
        all.remove(gone);
        listeners.forEach(Runnable::run);
    }
}
