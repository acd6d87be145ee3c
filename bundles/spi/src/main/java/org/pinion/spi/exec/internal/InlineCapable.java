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
package org.pinion.spi.exec.internal;

import org.pinion.spi.exec.InlinePermit;

/**
 * An optional ability of a service whose methods take no {@link InlinePermit}, such as {@code Pinset}: it has a view that uses one.
 * Callers reach the view through {@link InlinePermit#grantTo}. Any thread.
 */
public interface InlineCapable {
    /** Returns a view for one call, with the same interfaces and state as this service. Never blocks. */
    InlineCapable withPermit(InlinePermit permit);
}
