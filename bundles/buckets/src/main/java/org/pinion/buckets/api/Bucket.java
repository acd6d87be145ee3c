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

import java.time.Instant;
import java.util.List;

/**
 * The settings of a bucket.
 *
 * @param user to whom it belongs; empty for the operator
 * @param minCopies how many copies an object has before its write is acknowledged
 * @param maxCopies how many the cluster aims for
 */
public record Bucket(String name, String user, Instant created, int minCopies, int maxCopies, List<CorsRule> cors) {
    /** Copies the list. */
    public Bucket {
        cors = List.copyOf(cors);
    }
}
