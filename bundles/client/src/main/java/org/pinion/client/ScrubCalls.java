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
package org.pinion.client;

import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.scrub.DamagedBlock;
import org.pinion.json.model.scrub.ScrubStatus;
import org.pinion.json.model.scrub.ScrubbedCopy;

/**
 * Verifies the stored blocks. A peer that did not respond has a row with the state {@code unknown}. See {@link
 * ClusterTopics} for threads and errors.
 */
public final class ScrubCalls {
    private final DocumentCalls calls;

    ScrubCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** The progress and the findings of each peer. */
    public List<ScrubStatus> status() {
        return calls.request("GET", "/scrub").list(ScrubStatus.class);
    }

    /** The progress and the findings of one peer. */
    public ScrubStatus status(PeerId peer) {
        return calls.request("GET", "/scrub").with("peer", peer).last(ScrubStatus.class);
    }

    /** Starts or resumes a scrub on all peers. Fails if some did not; the others scrub nevertheless. */
    public List<ScrubStatus> start() {
        return calls.request("POST", "/scrub/start").list(ScrubStatus.class);
    }

    /** Starts or resumes a scrub on one peer. */
    public ScrubStatus start(PeerId peer) {
        return calls.request("POST", "/scrub/start").with("peer", peer).last(ScrubStatus.class);
    }

    /** Pauses the scrub on all peers for 24 hours. Fails if some did not; the others pause nevertheless. */
    public List<ScrubStatus> pause() {
        return calls.request("POST", "/scrub/pause").list(ScrubStatus.class);
    }

    /** Pauses the scrub on one peer for 24 hours. */
    public ScrubStatus pause(PeerId peer) {
        return calls.request("POST", "/scrub/pause").with("peer", peer).last(ScrubStatus.class);
    }

    /** When each copy of a pin was last verified. */
    public List<ScrubbedCopy> copies(Cid pin) {
        return calls.request("GET", "/scrub/copies/{cid}", pin).list(ScrubbedCopy.class);
    }

    /** The damaged blocks that the peers could not repair. */
    public List<DamagedBlock> damage() {
        return calls.request("GET", "/scrub/damage").list(DamagedBlock.class);
    }

    /** The damaged blocks that one peer could not repair. */
    public List<DamagedBlock> damage(PeerId peer) {
        return calls.request("GET", "/scrub/damage").with("peer", peer).list(DamagedBlock.class);
    }
}
