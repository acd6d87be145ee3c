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
package org.pinion.spi.observations;

/** Hears of every operation that ends. Registered as a service. Any thread. */
public interface OperationListener {
    /** Called on the thread that ended it: it must neither block nor fail. */
    void ended(Operation operation);

    /**
     * The share of new traces whose operations it wants to hear with their {@link Operation#span}, from 0 to 1. While it is 0
     * for all listeners, nobody makes spans.
     */
    default double tracedShare() {
        return 0;
    }
}
