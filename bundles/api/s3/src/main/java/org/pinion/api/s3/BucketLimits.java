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
package org.pinion.api.s3;

import java.util.List;
import java.util.stream.Collectors;
import org.pinion.buckets.api.Buckets;

/**
 * The entries with which the record of an access key limits it: {@code BUCKET}, or {@code BUCKET/PREFIX} with a percent-encoded prefix. An
 * unencoded asterisk follows a prefix that is no folder. Pure.
 */
final class BucketLimits {
    private BucketLimits() {}

    /** The stored form of the text with which the keys begin. */
    static String encode(String prefix) {
        return PercentCoding.encodePath(prefix) + (prefix.endsWith("/") ? "" : "*");
    }

    /** The value of {@link Buckets#ONLY}. */
    static String toAttribute(List<String> entries) {
        return entries.stream().map(entry -> entry.replace("*", "")).collect(Collectors.joining(","));
    }

    /** An entry for people. */
    static String describe(String entry) {
        return PercentCoding.decode(entry);
    }
}
