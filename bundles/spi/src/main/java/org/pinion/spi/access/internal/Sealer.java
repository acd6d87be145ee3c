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
package org.pinion.spi.access.internal;

import java.util.Optional;

/**
 * Encrypts the secrets that features keep in cluster records, so that exports and backups do not reveal them. The members hand
 * each other the sealing secrets, and followers never get them. The service is replaced when this peer gets another secret, which wakes
 * the jobs that need it. Any thread; may block on the disk.
 */
public interface Sealer {
    /**
     * Encrypts and authenticates a value. The first call also writes records and waits a few seconds at most for the other members.
     *
     * @param context what the value belongs to, such as its table and key; it is not stored, and {@link #open} needs the same
     * @throws org.pinion.spi.ClusterException {@code STORAGE} if the sealing secret cannot be read or saved, and the errors of a
     *     write to the records
     */
    byte[] seal(byte[] plaintext, String context);

    /**
     * Decrypts the result of {@link #seal} on any member.
     *
     * @return empty if this peer does not have the sealing secret, which may still arrive, or if the value is damaged
     * @throws org.pinion.spi.ClusterException {@code STORAGE} if the sealing secrets cannot be read
     */
    Optional<byte[]> open(byte[] sealed, String context);
}
