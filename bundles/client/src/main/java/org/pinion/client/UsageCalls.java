package org.pinion.client;

import java.util.List;
import org.pinion.json.model.gc.PeerGcStatus;
import org.pinion.json.model.sizes.MetadataUsage;
import org.pinion.json.model.sizes.PeerUsage;
import org.pinion.json.model.sizes.TotalUsage;

/** Shows the sizes of pins and the space of peers. See {@link ClusterTopics} for threads and errors. */
public final class UsageCalls {
private final DocumentCalls calls;

UsageCalls(DocumentCalls calls) { this.calls = calls; }

    /** The pins, capacity and fill of each peer. */
    public List<PeerUsage> peers() {
return calls.request("GET", "/usage").list(PeerUsage.class);
}

    /** The size of the whole pin set. */
    public TotalUsage total() {
return calls.request("GET", "/usage/total").one(TotalUsage.class);
}

    /** The sizes by the value of a metadata key. All but the {@code limit} largest values share one row. */
    public List<MetadataUsage> byMetadata(String key, int limit) {
return calls.request("GET", "/usage/metadata/{key}", key).with("limit", limit).list(MetadataUsage.class);
}

    /** The garbage collection of each peer's IPFS node. */
    public List<PeerGcStatus> gcStatus() {
return calls.request("GET", "/gc/status").list(PeerGcStatus.class);
}
}
