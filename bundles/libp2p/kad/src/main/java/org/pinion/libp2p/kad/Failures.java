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
package org.pinion.libp2p.kad;

import java.util.concurrent.CompletableFuture;
import org.pinion.libp2p.api.NetworkException;

/** Small help with failures of stages. */
final class Failures {
    private Failures() {}

    /** Completes {@code to} with the outcome of {@code from}. */
    static <T> void forward(CompletableFuture<T> from, CompletableFuture<T> to) {
        from.whenComplete((value, error) -> {
            if (error == null) {
                to.complete(value);
            } else {
                to.completeExceptionally(NetworkException.unwrap(error));
            }
        });
    }

    static String message(Throwable error) {
        return String.valueOf(NetworkException.unwrap(error).getMessage());
    }
}
