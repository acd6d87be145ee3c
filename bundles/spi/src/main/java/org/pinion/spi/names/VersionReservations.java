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
package org.pinion.spi.names;

/** What publishes have reserved of their users' quotas. Any thread that may block on the disk. */
@FunctionalInterface
public interface VersionReservations {
    /**
     * The bytes of a user's versions that are about to switch, or have switched and have no known size on this peer yet.
     *
     * <p>The result reflects all cluster records that this peer has applied, and so does {@link VersionOwners} after the call.
     * Read the usage afterwards: a version that switches in between then counts twice instead of not at all.
     *
     * @throws org.pinion.spi.ClusterException if the records cannot be read
     */
    long reservedBytes(String user);
}
