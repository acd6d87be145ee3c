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
package org.pinion.access.credentials;

import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Caller;
import org.pinion.spi.names.ContentResolver;

/** References are plain paths here, and lead to their root. */
public final class RootResolver implements ContentResolver {
    @Override
    public Resolved resolve(String reference, Caller caller) {
        return new Resolved(IpfsPath.parse(reference), "");
    }

    @Override
    public Cid cid(String reference, Caller caller) {
        return IpfsPath.parse(reference).root();
    }
}
