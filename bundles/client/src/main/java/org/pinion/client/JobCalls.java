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

import java.time.Duration;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.jobs.JobListing;

/** Lists and pauses background jobs. See {@link ClusterTopics} for threads and errors. */
public final class JobCalls {
    private final DocumentCalls calls;

    JobCalls(DocumentCalls calls) {
        this.calls = calls;
    }

    /** All jobs of all members. */
    public JobListing list() {
        return calls.request("GET", "/jobs").with("all", true).one(JobListing.class);
    }

    /** All jobs of one peer. */
    public JobListing list(PeerId peer) {
        return calls.request("GET", "/jobs")
                .with("all", true)
                .with("peer", peer)
                .one(JobListing.class);
    }

    /** Pauses a job on all peers, for 1 second to 30 days. */
    public CommandResult pause(String job, Duration duration) {
        return calls.request("POST", "/jobs/{job}/pause", job)
                .with("for", duration)
                .one(CommandResult.class);
    }

    /** Ends the pause of a job. */
    public CommandResult resume(String job) {
        return calls.request("POST", "/jobs/{job}/resume", job).one(CommandResult.class);
    }
}
