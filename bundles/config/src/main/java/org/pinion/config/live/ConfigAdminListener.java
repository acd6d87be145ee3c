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
package org.pinion.config.live;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Dictionary;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import org.osgi.service.cm.ConfigurationEvent;
import org.osgi.service.cm.SynchronousConfigurationListener;
import org.pinion.common.ConfigAdminEdits;
import org.pinion.common.Redaction;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.schema.ActiveSection;
import org.pinion.spi.ClusterException;

/**
 * Treats a change that others make in Config Admin, for example with {@code config:update}, as a change of the running
 * configuration. It runs before the component is notified, and restores the configuration if the change is refused.
 */
public final class ConfigAdminListener implements SynchronousConfigurationListener, ConfigAdminEdits {
    /** Config Admin calls this listener on the thread that makes the edit. */
    private static final ThreadLocal<@Nullable List<String>> REFUSALS = new ThreadLocal<>();

    private final RunningConfig running;
    private final SectionPublisher publisher;
    private final ConfigLog log;

    /** Follows the configurations that {@code publisher} writes for {@code running}. */
    public ConfigAdminListener(RunningConfig running, SectionPublisher publisher, ConfigLog log) {
        this.running = running;
        this.publisher = publisher;
        this.log = log;
    }

    @Override
    public void configurationEvent(ConfigurationEvent event) {
        String pid = event.getPid();
        if (!publisher.isPublished(pid)) {
            return;
        }
        synchronized (running) {
            try {
                follow(pid, event.getType());
            } catch (IOException | IllegalStateException e) {
                log.error("applying a change of " + pid, e);
            }
        }
    }

    private void follow(String pid, int type) throws IOException {
        Map<String, Object> before = publisher.published(pid);
        if (before.isEmpty()) {
            return; // The section was removed while this thread waited for the lock.
        }
        String label = String.valueOf(before.get(ActiveSection.SECTION));
        ConfigRevision current = running.current();
        try {
            if (type == ConfigurationEvent.CM_DELETED) {
                running.set(label, "null");
                return;
            }
            Dictionary<String, Object> properties = publisher.current(pid);
            if (properties == null || SectionPublisher.isSame(before, properties)) {
                return;
            }
            SectionPublisher.deleteKarafFile(pid, properties);
            ConfigDocument document = current.editable(label);
            PropertyEdits.apply(document, label, before, properties, current.loaded());
            running.change(label, document);
        } catch (IllegalArgumentException e) {
            refuse(pid, current.loaded().origin() + ": " + e.getMessage());
        } catch (ClusterException e) {
            refuse(pid, String.valueOf(e.getMessage()).replace("\n", "; "));
        }
        publisher.restore(pid);
    }

    private void refuse(String pid, String reason) {
        log.restored(pid, reason);
        List<String> refusals = REFUSALS.get();
        if (refusals != null) {
            refusals.add(Redaction.redact(reason));
        }
    }

    @Override
    public List<String> refusalsOf(Callable<?> edit) throws Exception {
        List<String> refusals = new ArrayList<>();
        REFUSALS.set(refusals);
        try {
            edit.call();
            return refusals;
        } finally {
            REFUSALS.remove();
        }
    }
}
