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
package org.pinion.api.common;

import org.pinion.ipld.dag.StepwiseTask;
import org.pinion.ipld.dag.tar.UnixFsTar;
import org.pinion.ipld.dag.tar.UnsafeEntryException;
import org.pinion.ipld.dag.unixfs.UnixFsReader;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/** Writes files as a tar archive for an API that reports refusals by their status. Any thread. */
public final class TarArchive {
    private TarArchive() {}

    /** The body of the archive that {@link UnixFsTar} writes. An unsafe entry fails it with the status 422. */
    public static ResponseBody of(UnixFsReader reader, Cid root, String name, long nowSeconds) {
        return ResponseBody.archive(out -> {
            StepwiseTask archive = UnixFsTar.writeStepwise(reader, root, name, out, nowSeconds);
            return () -> {
                try {
                    return archive.step();
                } catch (UnsafeEntryException unsafe) {
                    throw new HttpStatusException(422, String.valueOf(unsafe.getMessage()));
                }
            };
        });
    }
}
