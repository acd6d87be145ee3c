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
package org.pinion.spi.datastore.internal;

import org.pinion.spi.datastore.DatastoreFactory;

/** Implemented by a {@link DatastoreFactory} whose engine needs a native library. Any thread. */
public interface NativeEngine {
    /** Whether the distribution has that library for this operating system and CPU. Does not load it. */
    boolean hasLibrary();
}
