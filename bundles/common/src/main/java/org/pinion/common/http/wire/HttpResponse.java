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
package org.pinion.common.http.wire;

import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A response whose body is still to be read. The names of headers and trailers are in lower case. For one thread.
 *
 * @param trailers filled when the end of the body is read
 */
public record HttpResponse(
        int status, Map<String, List<String>> headers, InputStream body, Map<String, List<String>> trailers) {
    /** The first value of a header; empty if it is missing. */
    public String header(String name) {
        return headers.getOrDefault(name, List.of("")).get(0);
    }

    /** The values of a trailer that are not empty, joined by semicolons. */
    public String trailer(String name) {
        List<String> values = new ArrayList<>(trailers.getOrDefault(name, List.of()));
        values.removeAll(List.of(""));
        return String.join("; ", values);
    }
}
