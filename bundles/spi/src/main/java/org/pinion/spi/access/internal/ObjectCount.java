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
package org.pinion.spi.access.internal;

/**
 * A number of objects, such as those in a bucket.
 *
 * @param objects how many there are
 * @param bytes the sum of their lengths
 */
public record ObjectCount(long objects, long bytes) {
    /** The sum of both. */
    public ObjectCount plus(ObjectCount other) {
        return new ObjectCount(objects + other.objects, bytes + other.bytes);
    }
}
