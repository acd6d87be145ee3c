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

import org.jspecify.annotations.Nullable;
import org.pinion.spi.access.Caller;
import org.pinion.spi.adder.AddTarget;

/** A target of an add that needs to see every block only while a quota applies. For the add's thread. */
public interface QuotaAwareTarget extends AddTarget {
    /** If false, the add may leave out the subtrees that its holders have, and the holders measure its size. */
    boolean hasQuota();

    /** Whose content it is, so that it links only to what they may read. Null if the add needs no such check. */
    @Nullable
    Caller uploader();
}
