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
package org.pinion.api.common.pins;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.pinion.common.Waits;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.http.Exchange;

/** Writes the cluster's responses to Kubo's commands, in Kubo's formats. */
public final class KuboReplies {
    /** The trailer that reports a failure after the response has begun. */
    public static final String STREAM_ERROR = "X-Stream-Error";

    /** A garbage collection can take many hours. */
    private static final Duration MAX_WAIT = Duration.ofDays(7);

    private KuboReplies() {}

    /** Sends a whole response. */
    public static CompletionStage<Void> document(Exchange exchange, int status, Object content) {
        ByteBuffer bytes = ByteBuffer.wrap(PlainJson.bytes(content));
        exchange.status(status).header("Content-Length", Integer.toString(bytes.remaining()));
        return exchange.write(bytes);
    }

    /** Sends Kubo's error document. */
    public static CompletionStage<Void> error(Exchange exchange, int status, String message) {
        return document(exchange, status, PlainJson.object("Message", message, "Code", 0, "Type", "error"));
    }

    /** Sends one line of a stream, and blocks until the socket has taken it. */
    public static void line(Exchange exchange, Object content) {
        await(exchange.write(ByteBuffer.wrap(PlainJson.line(content))));
    }

    /**
     * Blocks on a stage that has a time limit of its own.
     *
     * @throws ClusterException if the stage fails
     */
    public static <T> T await(CompletionStage<T> stage) {
        return Waits.await(stage, MAX_WAIT, "the request");
    }

    /** The HTTP status of a failed command. Kubo uses 500 for all failures; a user's refusals keep their own status. */
    public static int status(Caller caller, ClusterException failure) {
        boolean refusesUser = failure.code() == ErrorCode.FORBIDDEN && !CallerPart.isOperator(caller);
        return refusesUser || failure.code() == ErrorCode.UNAVAILABLE
                ? failure.code().httpStatus()
                : 500;
    }
}
