package org.pinion.client;

import java.util.List;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.guards.GuardStatus;

/** Shows what may refuse pins and reads on the contacted peer. See {@link ClusterTopics} for threads and errors. */
public final class GuardCalls {
private final DocumentCalls calls;

GuardCalls(DocumentCalls calls) { this.calls = calls; }

    /** The guards with their states. */
    public List<GuardStatus> list() {
return calls.request("GET", "/guards").list(GuardStatus.class);
}

    /** Lets the peer work without an absent guard, and so without its rules. */
    public CommandResult switchOff(String name) {
return calls.request("POST", "/guards/{name}/off", name).one(CommandResult.class);
}
}
