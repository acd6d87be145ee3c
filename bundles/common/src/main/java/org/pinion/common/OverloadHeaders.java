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
package org.pinion.common;

/** The headers with which a client and a peer deal with a request that has to wait for memory. */
public final class OverloadHeaders {
    /** With status 503 and {@code Retry-After}, this header says that the request had no effect and can be repeated. */
    public static final String NOT_STARTED = "X-Request-Not-Started";

    /** With this value in {@code Prefer}, an upload that expects status 100 gets status 102 while it waits, and need not send its body yet. */
    public static final String PREFER_PROCESSING = "processing";

    private OverloadHeaders() {}
}
