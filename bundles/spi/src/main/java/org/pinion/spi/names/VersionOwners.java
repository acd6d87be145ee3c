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
package org.pinion.spi.names;

import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;

/** The kept versions of names that users have published, which count against their quotas. Any thread; never blocks. */
@FunctionalInterface
public interface VersionOwners {
    /** The CIDs by user. One that two names keep is listed twice. The result is unmodifiable. */
    Map<String, List<Cid>> keptByUser();
}
