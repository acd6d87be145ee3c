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
package org.pinion.toolkit.internal;

import java.util.List;
import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.names.VersionReservations;

/**
 * The versions that {@code add --replace} keeps under the names of pins. A name belongs to a user, or to the operator, for whom the
 * user is empty. Any thread that may block on the disk.
 */
public interface PinNames {
    /** The event for content that a name begins to keep. It has the fields {@code user}, {@code cid} and {@code pin}. */
    String ADDED = "version.added";

    /** As {@link #ADDED}, for content that it no longer keeps. */
    String REMOVED = "version.removed";

    /**
     * A version that stays pinned.
     *
     * @param pin the CID with the version's own name, options and time
     * @param labels its number, such as {@code v2}, and those of the earlier versions that had the same content
     * @param current whether the name stands for it
     */
    record KeptVersion(String user, Pin pin, List<String> labels, boolean current) {}

    /** The users who have kept versions, without the operator. */
    Set<String> users();

    /** The kept versions of all names of a user. */
    List<KeptVersion> keptBy(String user);

    /** A user's kept versions that have a CID. */
    List<KeptVersion> keptBy(String user, Cid cid);

    /** The kept versions of everybody who has a name. */
    List<KeptVersion> named(String name);

    /** As {@link VersionReservations#reservedBytes}. */
    long reservedBytes(String user);

    /**
     * Ends a user's versions that have a CID.
     *
     * @param byOwner whether that user asks for it, and may therefore undo it
     */
    void unpin(String user, Cid cid, boolean byOwner);

    /** Gives one of the caller's versions other options. With another name it leaves the history, and becomes a plain pin. */
    void edit(Caller caller, Pin version, PinOptions terms);
}
