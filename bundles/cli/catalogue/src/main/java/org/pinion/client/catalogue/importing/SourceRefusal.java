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
package org.pinion.client.catalogue.importing;

import java.io.IOException;

/** The source responded with an error, so repeating the request at once would not help. */
final class SourceRefusal extends IOException {
    private static final long serialVersionUID = 1L;

    private final int status;

    SourceRefusal(int status, String message) {
        super(message);
        this.status = status;
    }

    /** The HTTP status; 500 for an error at the end of a stream. */
    int status() {
        return status;
    }
}
