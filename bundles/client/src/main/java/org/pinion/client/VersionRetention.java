package org.pinion.client;


/** How many versions of a published or followed name stay pinned, and with how many copies. Immutable. */
public final class VersionRetention {
    /** Keeps the name's values; a new name gets the cluster's defaults. */
public static final VersionRetention UNCHANGED = new VersionRetention(QueryString.EMPTY);

final QueryString query;

private VersionRetention(QueryString query) { this.query = query; }

    /** How many versions stay pinned, including the live one. */
public VersionRetention withKeep(int versions) { return new VersionRetention(query.with("keep", versions)); }

    /** The copies that a version needs before it goes live, and the most that it gets; -1 means every peer. */
public VersionRetention withReplication(int min, int max) { return new VersionRetention(query.with("replication-min", min).with("replication-max", max)); }
}
