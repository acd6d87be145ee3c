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
package org.pinion.spi.config.internal;

import java.io.IOException;
import java.util.List;

/** Erases what this peer's folder has of a cluster from which it was removed. Any thread; blocks on the disk. */
public interface SecretErasure {
    /**
     * Durably deletes the configuration and the files with the cluster's secrets. The pin set and the records follow when the daemon has
     * stopped. The content, the identity and the backups stay.
     *
     * @throws IOException if a file with secrets may be left that the result would not name
     */
    Remains erase() throws IOException;

    /**
     * The secrets that the machine keeps outside the peer's control.
     *
     * @param places where they are, such as "the variable CLUSTER_SECRET"
     * @param clusterSecret whether the cluster secret is among them
     */
    record Remains(List<String> places, boolean clusterSecret) {
        /** Copies the list. */
        public Remains {
            places = List.copyOf(places);
        }
    }
}
