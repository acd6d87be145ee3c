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

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import javax.crypto.Cipher;
import javax.crypto.spec.IvParameterSpec;
import javax.crypto.spec.SecretKeySpec;

/**
 * The work that no implementation can avoid: one SHA-256 pass and one write with fsync for each copy, and one AES pass at each end
 * of each transfer. The copies are made in parallel.
 */
final class MachineLimit {
    private static final int BLOCK_BYTES = 256 * 1024;
    private static final int SLICE_BYTES = 4096;
    private static final int KEY_BYTES = 16;
    private static final int ROUNDS = 3;

    private MachineLimit() {}

    /** The seconds of the fastest of a few rounds. */
    static double seconds(Path folder, long bytes, int copies) throws IOException {
        double fastest = Double.MAX_VALUE;
        for (int round = 0; round < ROUNDS; round++) {
            Bench.sync(folder);
            fastest = Math.min(fastest, Bench.seconds(() -> copyInParallel(folder, bytes, copies)));
            for (int copy = 0; copy < copies; copy++) {
                Files.delete(folder.resolve("copy" + copy));
            }
        }
        return fastest;
    }

    private static void copyInParallel(Path folder, long bytes, int copies) {
        IntStream.range(0, copies)
                .mapToObj(copy -> Bench.inThread(() -> store(folder.resolve("copy" + copy), bytes, copy == 0 ? 0 : 2)))
                .toList()
                .forEach(CompletableFuture::join);
    }

    private static void store(Path file, long bytes, int aesPasses) throws IOException, GeneralSecurityException {
        byte[] block = new byte[BLOCK_BYTES];
        byte[] encrypted = new byte[BLOCK_BYTES];
        new SplittableRandom(1).nextBytes(block);
        MessageDigest sha256 = MessageDigest.getInstance("SHA-256");
        Cipher aes = Cipher.getInstance("AES/CTR/NoPadding");
        aes.init(
                Cipher.ENCRYPT_MODE,
                new SecretKeySpec(block, 0, KEY_BYTES, "AES"),
                new IvParameterSpec(block, KEY_BYTES, KEY_BYTES));
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            for (long done = 0; done < bytes; done += BLOCK_BYTES) {
                // Many small calls make the JIT compiler use the CPU's instructions for both early.
                for (int offset = 0; offset < BLOCK_BYTES; offset += SLICE_BYTES) {
                    for (int pass = 0; pass < aesPasses; pass++) {
                        aes.update(block, offset, SLICE_BYTES, encrypted, offset);
                    }
                    sha256.update(block, offset, SLICE_BYTES);
                }
                out.write(block);
            }
            out.write(sha256.digest());
            out.getFD().sync();
        }
    }
}
