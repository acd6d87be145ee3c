package org.pinion.client;

import java.time.Duration;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.jobs.JobListing;

/** Lists and pauses background jobs. See {@link ClusterTopics} for threads and errors. */
public final class JobCalls {
private final DocumentCalls calls;

JobCalls(DocumentCalls calls) { this.calls = calls; }

    /** All jobs of all members. */
    public JobListing list() {
return calls.request("GET", "/jobs").with("all", true).one(JobListing.class);
}

    /** All jobs of one peer. */
    public JobListing list(PeerId peer) {
return calls.request("GET", "/jobs").with("all", true).with("peer", peer).one(JobListing.class);
}

    /** Pauses a job on all peers, for 1 second to 30 days. */
    public CommandResult pause(String job, Duration duration) {
return calls.request("POST", "/jobs/{job}/pause", job).with("for", duration).one(CommandResult.class);
}

    /** Ends the pause of a job. */
    public CommandResult resume(String job) {
return calls.request("POST", "/jobs/{job}/resume", job).one(CommandResult.class);
}
}
