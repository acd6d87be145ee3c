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
package org.pinion.ipfsconnector.embedded.gc;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.function.Predicate;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.pinion.spi.capacity.ReclaimableContent;

/** The registered {@link ReclaimableContent} services, such as the trash. Thread-safe; methods block. */
final class ReclaimableSources {
    private final BundleContext context;

    ReclaimableSources(BundleContext context) {
        this.context = context;
    }

    /** Asks the services in the order of their ranking until one has unpinned something; returns whether one has. */
    boolean release(long bytes) {
        return untilTrue(source -> source.release(bytes));
    }

    void releaseAll() {
        untilTrue(source -> {
            source.releaseAll();
            return false;
        });
    }

    private boolean untilTrue(Predicate<ReclaimableContent> action) {
        for (ServiceReference<?> reference : references()) {
            if (context.getService(reference) instanceof ReclaimableContent source) {
                try {
                    if (action.test(source)) {
                        return true;
                    }
                } finally {
                    context.ungetService(reference);
                }
            }
        }
        return false;
    }

    private List<ServiceReference<?>> references() {
        try {
            ServiceReference<?>[] found = context.getServiceReferences(ReclaimableContent.class.getName(), null);
            return found == null
                    ? List.of()
                    : Arrays.stream(found).sorted(Collections.reverseOrder()).toList();
        } catch (InvalidSyntaxException impossible) {
            throw new IllegalStateException("a lookup without a filter was refused", impossible);
        }
    }
}
