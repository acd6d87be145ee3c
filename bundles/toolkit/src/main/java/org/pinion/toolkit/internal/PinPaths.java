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

import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Cid;

/** Resolves the path of a pin as {@link org.pinion.spi.cluster.Pinset#pinPath} does, with its threads and errors. */
@FunctionalInterface
public interface PinPaths {
    /** The CID that a path leads to, unless a denylist blocks the path. */
    CompletionStage<Cid> resolve(String path);
}
