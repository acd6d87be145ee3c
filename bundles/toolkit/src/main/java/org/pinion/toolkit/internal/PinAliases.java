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

import java.util.Map;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;

/** Registered as a service by a bundle that names content, so that searches find a pin by more than the one name that it shows. */
@FunctionalInterface
public interface PinAliases {
    /** For each CID that has names which pass a test, one of them. Any thread that may block on the disk. */
    Map<Cid, String> matching(Predicate<String> name);
}
