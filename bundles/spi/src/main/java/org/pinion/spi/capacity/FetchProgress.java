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
package org.pinion.spi.capacity;

/**
 * How much of a pin a peer that is fetching it has.
 *
 * @param bytes the blocks that it has reached so far, including those that it already had
 * @param totalBytes the size of the pin, or else the size that its root block claims; 0 if neither is known
 */
public record FetchProgress(long bytes, long totalBytes) {}
