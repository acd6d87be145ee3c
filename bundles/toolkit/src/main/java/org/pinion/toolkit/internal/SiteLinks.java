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

import java.util.Optional;

/** Where visitors open the cluster's names on this peer's gateway. Any thread; does not block. */
public interface SiteLinks {

    /**
     * The URL of a name's site; empty if the gateway has no host for it, or may be behind a proxy.
     *
     * @param ipnsName the name's key in base 36
     */
    Optional<String> link(String name, String ipnsName);
}
