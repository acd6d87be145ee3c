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

/**
 * How a {@link NameResolver} follows a name.
 *
 * @param recursive whether a name that points to another name is followed; if not, the result can be an {@code /ipns/}
 *     path
 * @param useCache whether an earlier answer is used until its TTL ends; a fresh answer is cached in either case
 */
public record ResolveOptions(boolean recursive, boolean useCache) {
    /** Recursive and cached. */
    public static final ResolveOptions DEFAULT = new ResolveOptions(true, true);

    /** Recursive, and asks the network for every name of the chain. */
    public static final ResolveOptions NO_CACHE = new ResolveOptions(true, false);
}
