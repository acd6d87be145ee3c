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
package org.pinion.buckets.api;

/**
 * What must hold for a key when its write is committed. A CRDT cluster of several members refuses conditions with {@code NOT_SUPPORTED}.
 *
 * @param ifMatch the entity tag that the key must have, without quotes, or {@code *} for any; empty if it need not exist
 * @param ifNoneMatch the entity tag that it must not have, or {@code *} if it must not exist; empty for no such condition
 */
public record Precondition(String ifMatch, String ifNoneMatch) {
    /** An unconditional write. */
    public static final Precondition NONE = new Precondition("", "");
}
