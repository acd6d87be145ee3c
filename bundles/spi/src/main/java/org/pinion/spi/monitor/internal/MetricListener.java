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
package org.pinion.spi.monitor.internal;

import org.pinion.spi.Metric;
import org.pinion.spi.monitor.Monitor;

/**
 * Is notified of each metric that the {@link Monitor} accepts. Registered as a service; called on any thread, possibly an
 * event loop, so it must return at once. A third-party monitor may not call it.
 */
public interface MetricListener {
    /** A metric of this or another peer has been stored. */
    void received(Metric metric);
}
