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
package org.pinion.spi.owner;

/**
 * Names an owner of a pin. Followers can read it in the pin set, so it should reveal no user.
 *
 * @param kind the {@link OwnerSource#kind} of its source
 * @param id unique for its kind and CID, and without blanks. Once it has ended, it is not used again
 */
public record OwnerId(String kind, String id) {
    /** Throws {@link IllegalArgumentException} if a part has a blank, or the kind a colon. */
    public OwnerId {
        if (kind.contains(":") || kind.contains(" ") || id.contains(" ")) {
            throw new IllegalArgumentException(
                    "\"" + kind + ":" + id + "\" cannot name an owner; use no blanks, and no colon in the kind");
        }
    }

    @Override
    public String toString() {
        return kind + ":" + id;
    }
}
