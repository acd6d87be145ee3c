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
 * Lets anybody read some objects of a bucket over S3, without a credential.
 *
 * @param prefix with which the keys begin; empty for all
 * @param allowsReading whether anybody may read those objects
 * @param allowsListing whether anybody may list those keys
 * @param origin how it was made
 */
public record PublicGrant(String prefix, boolean allowsReading, boolean allowsListing, Origin origin) {
    /** The most that one bucket may have. */
    public static final int MAX_GRANTS = 100;

    /** S3 replaces a bucket's ACL and its policy separately. */
    public enum Origin {
        /** The canned ACL {@code public-read} of the bucket. As in S3, it allows only listing. */
        ACL,
        /** A bucket policy, or the command {@code buckets set}. */
        POLICY
    }

    /** Whether anybody may read the object with a key. */
    public boolean opens(String key) {
        return allowsReading && key.startsWith(prefix);
    }
}
