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

import java.util.List;
import java.util.function.Predicate;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.dag.walk.DagWalker;
import org.pinion.ipld.multiformats.Cid;

/** Writes a DAG as a CAR, in the order of {@code ipfs dag export}. Any thread. */
public final class CarArchive {
    /** The media type of a CAR. */
    public static final String MEDIA_TYPE = "application/vnd.ipld.car";

    private CarArchive() {}

    /**
     * The body of the archive. After a failure it ends in a way that CAR readers reject, because curl and browsers do not show an error in a
     * trailer.
     *
     * @param included selects the blocks that are written among those that are visited
     */
    public static ResponseBody of(DagWalker walker, Cid root, Predicate<Cid> included) {
        return ResponseBody.archive(out -> {
            CarWriter car = new CarWriter(out, List.of(root));
            return walker.walkStepwise(root, (cid, data) -> {
                        if (included.test(cid)) {
                            car.write(new Block(cid, data));
                        }
                    })
                    .onFailure(car::abort);
        });
    }
}
