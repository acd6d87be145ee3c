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
package org.pinion.api.gateway;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.denylist.Denylist;
import org.pinion.toolkit.guard.Guard;

/** A denylist that blocks exactly the CIDs and paths that a test gives it. */
final class ExactRules implements Guard, Denylist {
    final Set<String> paths = ConcurrentHashMap.newKeySet();

    @Override
    public String name() {
        return "rules";
    }

    @Override
    public Set<Aspect> aspects() {
        return Set.of(Aspect.CONTENT);
    }

    @Override
    public Use use() {
        return Use.IN_USE;
    }

    @Override
    public Denylist denylist() {
        return this;
    }

    @Override
    public boolean isEmpty() {
        return paths.isEmpty();
    }

    @Override
    public boolean blocks(Cid cid) {
        return paths.contains(cid.toString());
    }

    @Override
    public boolean blocks(IpfsPath path) {
        return paths.contains(path.toString());
    }
}
