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
package org.pinion.spi.access.internal;

/** A bundle that stores the results of a {@link Sealer} registers this service, to take part in a rotation of the recovery secret. Any thread. */
public interface SealedValues {
    /** The name of the table in the cluster records that has the values. */
    String table();

    /**
     * Opens each stored value, seals it again and stores that, so that the former recovery secret no longer opens it. A value that this
     * peer cannot open stays as it is. Blocks until the writes are durable.
     *
     * @return the number of values that this peer could not seal again
     * @throws org.pinion.spi.ClusterException if a write fails
     */
    int reseal();
}
