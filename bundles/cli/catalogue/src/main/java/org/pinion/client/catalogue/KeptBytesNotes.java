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
package org.pinion.client.catalogue;

import org.pinion.client.ApiException;
import org.pinion.json.model.gc.PeerKeptBytes;

/** Shows what a garbage collection has kept. It uses standard error, because scripts read the reference's format from standard output. */
final class KeptBytesNotes {
    private KeptBytesNotes() {}

    /** Prints nothing if no peer keeps anything. The collection has succeeded, so a failure here is only a note. */
    static void print(ClientRun run, boolean local) {
        try {
            run.client().usage().kept(local).stream()
                    .filter(row -> !row.kind().equals(PeerKeptBytes.NONE))
                    .flatMap(row -> row.message().lines())
                    .forEach(run::note);
        } catch (ApiException e) {
            run.note("The peers may keep unpinned content: " + e.getMessage());
        }
    }
}
