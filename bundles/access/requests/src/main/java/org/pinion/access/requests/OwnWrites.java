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
package org.pinion.access.requests;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.multiformats.Cid;

/**
 * The requests that this peer is writing together with their pins. The two agree by construction, so their notifications need no
 * check, while every concurrent change has a notification of its own. Thread-safe; never blocks.
 */
final class OwnWrites {
    /** There is one for each CID, because its writer holds the lock. */
    private final Map<Cid, Long> versions = new ConcurrentHashMap<>();

    void begin(Request request) {
        versions.put(request.cid(), request.version());
    }

    void end(Request request) {
        versions.remove(request.cid());
    }

    boolean includes(String recordKey) {
        Long version = versions.get(Request.cidOf(recordKey));
        return version != null && version == Request.versionOf(recordKey);
    }
}
