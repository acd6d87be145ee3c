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

import org.pinion.ipld.dag.BlockSource;
import org.pinion.spi.denylist.Denylist;

/**
 * How one request may read blocks.
 *
 * @param blocks fetches what is missing, as far as the scope allows
 * @param linked like {@code blocks}, for the blocks whose links the client gets to see
 * @param local gives the blocks that are stored here and never fetches one
 */
record ContentReads(BlockSource blocks, BlockSource linked, BlockSource local, LookupCache cache, Denylist denylist) {}
