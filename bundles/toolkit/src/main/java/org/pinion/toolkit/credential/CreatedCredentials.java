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
package org.pinion.toolkit.credential;

import java.util.List;

/** Registered as a service, it names what a bundle has issued, so that a revocation can say what ends with it. Any thread; blocks. */
@FunctionalInterface
public interface CreatedCredentials {
    /** Names each valid credential whose {@link Creator#revocations} have a key, such as {@code webhook ci}. */
    List<String> endingWith(String revocation);
}
