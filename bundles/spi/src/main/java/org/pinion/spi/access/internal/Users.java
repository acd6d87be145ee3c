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
 * The users that administrators have added to the cluster. Any thread; it reads the local records and may block on the disk.
 *
 * <p>A name identifies its user for good. Removing a user revokes their tokens and keeps their pins under their name, and that
 * name is given out again only if an administrator asks for it explicitly. A name has 1 to 64 lower-case letters, digits and the
 * characters {@code . _ - @}. The users of other authenticators need not be added. Their names have a prefix that ends in a colon,
 * as in {@code oidc:ada}, and at most {@link #MAX_NAME_LENGTH} visible ASCII characters without a slash.
 */
public interface Users {
    /** The longest name of a user of any authenticator. */
    int MAX_NAME_LENGTH = 200;

    /** The table of cluster records that has the key {@code NAME/GENERATION} for each user who has been added. */
    String TABLE = "users";

    /** The table of cluster records that revoke tokens and remove users. A restore of older records must keep its entries. */
    String REVOCATIONS_TABLE = "revocations";

    /**
     * Whether a user of that name has been added and not removed.
     *
     * @throws org.pinion.spi.ClusterException {@code UNAVAILABLE} while the records cannot be read
     */
    boolean exists(String user);

    /**
     * Whether a user of that name has been removed and the name has not been given out again.
     *
     * @throws org.pinion.spi.ClusterException {@code UNAVAILABLE} while the records cannot be read
     */
    boolean wasRemoved(String user);

    /**
     * How often a user of that name has been removed. What is to end with a user records this number, and ends when it grows.
     *
     * @throws org.pinion.spi.ClusterException {@code UNAVAILABLE} while the records cannot be read
     */
    int generation(String user);
}
