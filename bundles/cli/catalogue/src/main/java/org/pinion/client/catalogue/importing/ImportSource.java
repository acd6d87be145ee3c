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
package org.pinion.client.catalogue.importing;

import java.io.IOException;
import java.util.List;
import org.pinion.spi.PinOptions;

/** Where pins are imported from. Nothing at the source is changed. {@link #list} is called once, the others concurrently. */
public abstract class ImportSource implements AutoCloseable {
    ImportSource() {}

    /** Receives the listing of a source. */
    interface Listing {
        void pin(SourcePin pin);

        /** An entry that cannot be imported, with its CID as the source spells it. */
        void malformed(String cid, String name, String reason);

        /** Something that may have kept pins out of the listing. */
        void incomplete(String reason);
    }

    /**
     * Lists all pins.
     *
     * @throws IOException if the listing cannot be continued
     */
    abstract void list(Listing listing) throws IOException;

    /** Pins something that the cluster does not have, with its blocks if the source can deliver them. */
    abstract void create(SourcePin pin, PinOptions options, TargetCluster cluster) throws IOException;

    /** Gives the blocks of an existing pin to its holders, if the source can deliver them. */
    abstract void supply(SourcePin pin, TargetCluster.Holders holders, TargetCluster cluster) throws IOException;

    /** The parts of a pin that can be imported on their own after the source refused the whole; usually none. */
    abstract List<SourcePin> parts(SourcePin pin) throws IOException;

    /** Fails the requests in progress. */
    @Override
    public abstract void close();
}
