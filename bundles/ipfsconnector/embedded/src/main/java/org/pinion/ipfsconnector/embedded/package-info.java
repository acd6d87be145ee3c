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
/**
 * An IPFS node inside the peer. This package owns the component and its settings, and wires the sub-packages.
 *
 * <p>Storage is {@code rows}, {@code blockstore}, {@code pinstore} and {@code gc}. Networking is {@code routing},
 * {@code peers}, {@code retrieval} and {@code network}. On top of these are {@code providing} and {@code pinning}, and
 * {@code repo} ties them to the current datastore.
 */
@NullMarked
package org.pinion.ipfsconnector.embedded;

import org.jspecify.annotations.NullMarked;
