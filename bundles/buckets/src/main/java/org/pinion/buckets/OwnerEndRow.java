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
package org.pinion.buckets;

import java.time.Instant;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.DocumentField;

/**
 * Shows that an owner has ended.
 *
 * @param entry what the trash can bring back; null for anything but an object that was written
 */
record OwnerEndRow(
        Instant ended,
        @DocumentField(optional = true) @Nullable ObjectVersion entry) {}
