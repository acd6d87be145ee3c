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
package org.pinion.ipld.dag.unixfs;

import java.io.IOException;
import org.pinion.ipld.multiformats.Cid;

/** A path names something that is not there. The text is Kubo's. */
public final class NoSuchEntryException extends IOException {
    private static final long serialVersionUID = 1L;

    private final String name;
    private final boolean lastKey;

    NoSuchEntryException(String name, Cid under, boolean lastKey) {
        super("no link named \"" + name + "\" under " + under);
        this.name = name;
        this.lastKey = lastKey;
    }

    /** The name that does not exist. */
    public String name() {
        return name;
    }

    /**
     * Whether the name is the last of its path and was looked up in a value, other than among the fields of dag-pb. Kubo's
     * RPC API reports this case as "key not found".
     */
    public boolean isLastKey() {
        return lastKey;
    }
}
