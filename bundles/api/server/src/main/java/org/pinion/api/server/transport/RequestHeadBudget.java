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
package org.pinion.api.server.transport;

import java.util.concurrent.Semaphore;
import org.eclipse.jetty.http.HttpField;
import org.eclipse.jetty.http.HttpFields;

/**
 * Limits the total size of long request heads, from their first byte to the end of their request. Short heads are not
 * counted, because the connection limit bounds them. Thread-safe.
 */
public final class RequestHeadBudget {
    private static final int FREE_BYTES = 16 << 10;

    private final Semaphore budget;

    /**
     * Creates a budget.
     *
     * @param bytes the total for all heads beyond their first 16 KiB; a request needs several times its head in memory
     */
    public RequestHeadBudget(int bytes) {
        this.budget = new Semaphore(bytes);
    }

    /** Returns the size of headers on the wire, in bytes. */
    public static long size(HttpFields headers) {
        long bytes = 0;
        for (HttpField field : headers) {
            String value = field.getValue();
            bytes += field.getName().length() + (value == null ? 0 : value.length()) + ": \r\n".length();
        }
        return bytes;
    }

    /** Accounts for the request head on one connection. */
    final class Head {
        private int bytes;
        private int held;
        private int requests;

        /** Counts bytes that were read; returns false if they exceed the budget. */
        synchronized boolean read(int size) {
            if (requests > 0) {
                return true; // these bytes belong to a body
            }
            bytes += size;
            int more = Math.max(0, bytes - FREE_BYTES) - held;
            if (more <= 0) {
                return true;
            }
            if (!budget.tryAcquire(more)) {
                return false;
            }
            held += more;
            return true;
        }

        /** Marks the head as complete. */
        synchronized void begin() {
            requests++;
        }

        /** Releases the budget when the request or the connection has ended. */
        synchronized void end() {
            requests = Math.max(0, requests - 1);
            if (requests == 0) {
                budget.release(held);
                held = 0;
                bytes = 0;
            }
        }
    }
}
