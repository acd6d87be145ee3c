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
package org.pinion.itests.bench;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.pinion.itests.testkit.Rest;

/**
 * The result of one run of pins.
 *
 * @param completed pins a second, from the first request until every peer reports all of them as pinned
 * @param acknowledged pins a second, from the first request to the last response
 */
record PinRates(double completed, double acknowledged) {
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final long POLL_MILLIS = 10;

    /** Adds both figures, the completed pins first. */
    void addTo(Samples samples, String what) {
        samples.add("pins completed, " + what, completed);
        samples.add("    acknowledged, " + what, acknowledged);
    }

    /**
     * Waits until no peer has a pin queued or running. The last pin is polled first, because listing a large pin set takes long; a
     * listing that confirms the end is not counted.
     *
     * @param ports of the peers' REST APIs
     * @return the {@link System#nanoTime} at which the pins were complete
     */
    static long awaitPinned(List<Integer> ports, String lastCid) throws IOException, InterruptedException {
        long deadline = System.nanoTime() + LIMIT.toNanos();
        for (int port : ports) {
            String status = status(port, lastCid);
            while (!status.contains("\"status\":\"pinned\"")) {
                if (status.contains("pin_error")) {
                    throw new IOException("the last pin failed at port " + port + ": " + status);
                }
                pause(deadline, status);
                status = status(port, lastCid);
            }
        }
        long end = System.nanoTime();
        for (int port : ports) {
            while (count(port, "queued,pinning") > 0) {
                pause(deadline, "pins are queued at port " + port);
                end = System.nanoTime();
            }
        }
        return end;
    }

    /** Fails if a peer reports a failed pin, which must not count as completed. */
    static void checkNoErrors(List<Integer> ports) throws IOException {
        for (int port : ports) {
            int failed = count(port, "error");
            if (failed > 0) {
                throw new IOException(failed + " pins failed at port " + port);
            }
        }
    }

    private static String status(int port, String cid) throws IOException, InterruptedException {
        return Rest.send("GET", port, "/pins/" + cid + "?local=true").body();
    }

    private static int count(int port, String filter) throws IOException {
        return Listing.of(port, "/pins?local=true&filter=" + filter).lines();
    }

    private static void pause(long deadline, String state) throws IOException, InterruptedException {
        if (System.nanoTime() - deadline > 0) {
            throw new IOException("the pins did not complete within " + LIMIT.toMinutes() + " minutes: " + state);
        }
        TimeUnit.MILLISECONDS.sleep(POLL_MILLIS);
    }
}
