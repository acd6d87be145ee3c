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
package org.pinion.cluster.common;

import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** A pin has changed between the read and the write that depended on it. */
public final class WriteConflictException extends ClusterException {
    private static final long serialVersionUID = 1L;

    WriteConflictException(Cid cid) {
        super(ErrorCode.UNAVAILABLE, "the pin " + cid + " was changed at the same time; try again");
    }

    /** Whether that is the cause of a failure. */
    public static boolean caused(Throwable failure) {
        return ClusterException.of(failure) instanceof WriteConflictException;
    }
}
