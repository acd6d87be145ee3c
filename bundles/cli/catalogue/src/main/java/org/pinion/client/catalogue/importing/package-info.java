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
 * Imports the pins of a Kubo node or a pinning service into a cluster. An {@code ImportSource} lists its pins and hands
 * each to the cluster; {@code PinImport} runs that concurrently and confirms every pin by its status. It keeps no state
 * between runs: the cluster's status tells what has arrived. Not exported.
 */
@NullMarked
package org.pinion.client.catalogue.importing;

import org.jspecify.annotations.NullMarked;
