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
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.IntFunction;

/** Pins through the REST API over kept-alive connections. One thread serves them all: it shares the processors with the server. */
final class PinLoad {
    private static final long SILENCE_MILLIS = 120_000;

    private PinLoad() {}

    /** Sends {@code count} pins with numbers from {@code next} from {@code clients} connections. */
    static double perSecond(int port, int clients, int count, AtomicInteger next) throws Exception {
        return perSecond(port, clients, count, next, Pins::cid, "?replication-min=-1&replication-max=-1");
    }

    /** The same with other CIDs and options. */
    static double perSecond(
            int port, int clients, int count, AtomicInteger next, IntFunction<String> cids, String options)
            throws Exception {
        return perSecond(port, clients, count, next, number -> "POST /pins/" + cids.apply(number) + options);
    }

    /** The same for any requests without a body, each a method and a path. */
    static double perSecond(int port, int clients, int count, AtomicInteger next, IntFunction<String> requests)
            throws Exception {
        int number = next.getAndAdd(count);
        int end = number + count;
        List<Asker> askers = new ArrayList<>();
        long start = System.nanoTime();
        try (Selector selector = Selector.open()) {
            while (askers.size() < Math.min(clients, count)) {
                Asker asker = new Asker(port, selector);
                askers.add(asker);
                asker.ask(requests.apply(number++));
            }
            for (int open = count; open > 0; selector.selectedKeys().clear()) {
                if (selector.select(SILENCE_MILLIS) == 0) {
                    throw new IOException("no answer from port " + port + " for " + SILENCE_MILLIS + " ms");
                }
                for (SelectionKey key : selector.selectedKeys()) {
                    if (key.attachment() instanceof Asker asker && asker.read()) {
                        open--;
                        if (number < end) {
                            asker.ask(requests.apply(number++));
                        }
                    }
                }
            }
            return count / ((System.nanoTime() - start) / 1e9);
        } finally {
            for (Asker asker : askers) {
                asker.close();
            }
        }
    }
}
