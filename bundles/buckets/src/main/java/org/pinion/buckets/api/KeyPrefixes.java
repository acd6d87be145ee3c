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

import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Translates a prefix that a person gives in order to grant access into the text with which the keys begin. {@code media}, {@code media/} and
 * {@code media/*} are the folder {@code media/}, and only {@code media*} also includes {@code media-internal/}. Pure.
 */
public final class KeyPrefixes {
    private KeyPrefixes() {}

    /**
     * Reads the value of an option.
     *
     * @throws ClusterException {@code BAD_REQUEST} if it would open the whole bucket, or is a path or pattern that matches no usual key
     */
    public static String parse(String option, String typed) {
        if (!typed.matches("(?!s3://)[^/*][^*]*\\*?")) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    option + " is \"" + typed
                            + "\"; give a folder in the bucket without a slash before it, such as media/,"
                            + " or the beginning of keys with one * at its end, such as img-*");
        }
        if (typed.endsWith("*")) {
            return typed.substring(0, typed.length() - 1);
        }
        return typed.endsWith("/") ? typed : typed + "/";
    }
}
