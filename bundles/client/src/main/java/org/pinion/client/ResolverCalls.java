package org.pinion.client;

import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.content.ResolvedContent;
import org.pinion.json.model.content.ResolvedPeer;

/** Turns the names that people use into CIDs and peer IDs. See {@link ClusterTopics} for threads and errors. */
public final class ResolverCalls {
private final DocumentCalls calls;

ResolverCalls(DocumentCalls calls) { this.calls = calls; }

    /** The path that a CID, path, URL, or the name of a pin or a site stands for. */
    public ResolvedContent content(String reference) {
return calls.request("GET", "/resolve/content").with("path", reference).one(ResolvedContent.class);
}

    /** The CID at the end of that path. */
    public Cid cid(String reference) {
ResolvedContent found = calls.request("GET", "/resolve/content").with("path", reference).with("follow", true).one(ResolvedContent.class); return Cid.parse(found.path().replaceFirst("^/ipfs/", ""));
}

    /** The member with a name or ID. */
    public PeerId peer(String nameOrId) {
return calls.request("GET", "/resolve/peer").with("peer", nameOrId).one(ResolvedPeer.class).id();
}
}
