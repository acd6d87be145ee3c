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
package org.pinion.api.common;

import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** The peer's denylist. While its bundle is stopped or replaced, the last rules keep applying. Any thread. */
public final class CurrentDenylist {
    private final Part<Denylist> service;
    private volatile Denylist last = Denylist.NONE;

    /** Tracks the service among the given parts. */
    public CurrentDenylist(Parts parts) {
        service = parts.of(Denylist.class);
        service.listen(this::get);
    }

    /** The denylist for one request. */
    public Denylist get() {
        Denylist now = service.now();
        if (now != null && !now.equals(last)) {
            last = now;
        }
        return last;
    }
}
