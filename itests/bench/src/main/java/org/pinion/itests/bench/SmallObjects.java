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
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.SplittableRandom;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * The numbered objects of one size in a bucket, each with other random bytes. Each load runs for some seconds, and returns the number of
 * its requests. One load at a time.
 */
final class SmallObjects {
    private static final byte[] NOTHING = {};

    private final S3Store store;
    private final String bucket;
    private final int bytes;

    /** The objects from {@code deleted} up to {@code written} exist. */
    private int deleted;

    private int written;

    private interface Request {
        void send(S3Connection connection, int index, byte[] content, byte[] response) throws IOException;
    }

    SmallObjects(S3Store store, String bucket, int bytes) {
        this.store = store;
        this.bucket = bucket;
        this.bytes = bytes;
    }

    int put(int clients, double seconds) throws Exception {
        return put(clients, seconds, Integer.MAX_VALUE);
    }

    /** Writes until so many objects exist. */
    void fillTo(int clients, int count) throws Exception {
        put(clients, Double.POSITIVE_INFINITY, Math.max(0, count - count()));
    }

    private int put(int clients, double seconds, int most) throws Exception {
        int done = load(
                clients,
                seconds,
                most,
                (connection, index, content, response) ->
                        connection.send("PUT", path(written + index), fill(content, written + index), NOTHING));
        written += done;
        return done;
    }

    /** Reads objects at random, and compares their bytes. */
    int get(int clients, double seconds) throws Exception {
        return load(clients, seconds, Integer.MAX_VALUE, (connection, index, content, response) -> {
            int number = ThreadLocalRandom.current().nextInt(deleted, written);
            connection.send("GET", path(number), NOTHING, response);
            if (!Arrays.equals(response, fill(content, number))) {
                throw new IOException(path(number) + " has other bytes than were written");
            }
        });
    }

    /** Deletes the oldest objects, and ends early after {@code most} of them. */
    int delete(int clients, double seconds, int most) throws Exception {
        int done = load(
                clients,
                seconds,
                most,
                (connection, index, content, response) ->
                        connection.send("DELETE", path(deleted + index), NOTHING, NOTHING));
        deleted += done;
        return done;
    }

    void countAsRestored() {
        deleted = 0;
    }

    int count() {
        return written - deleted;
    }

    String firstKey() {
        return key(deleted);
    }

    private int load(int clients, double seconds, int most, Request request) throws Exception {
        AtomicInteger next = new AtomicInteger();
        long start = System.nanoTime();
        S3Load.concurrently(clients, clients, client -> {
            byte[] content = new byte[bytes];
            byte[] response = new byte[bytes];
            try (S3Connection connection = new S3Connection(store)) {
                while (System.nanoTime() - start < seconds * 1e9) {
                    int index = next.getAndIncrement();
                    if (index >= most) {
                        return;
                    }
                    request.send(connection, index, content, response);
                }
            } catch (GeneralSecurityException e) {
                throw new IOException(e);
            }
        });
        return Math.min(next.get(), most);
    }

    private byte[] fill(byte[] content, int number) {
        SplittableRandom random = new SplittableRandom(((long) bytes << Integer.SIZE) + number);
        LongBuffer words = ByteBuffer.wrap(content).asLongBuffer();
        while (words.hasRemaining()) {
            words.put(random.nextLong());
        }
        return content;
    }

    /** All numbers have ten digits, so that the keys are in their order. */
    private String key(int number) {
        return bytes + "/" + (1_000_000_000 + number);
    }

    private String path(int number) {
        return "/" + bucket + "/" + key(number);
    }
}
