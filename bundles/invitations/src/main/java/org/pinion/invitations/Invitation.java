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
package org.pinion.invitations;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.zip.CRC32;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multibase;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.libp2p.api.NetworkSecret;

/**
 * The string that the operator passes to a new peer: {@code pinion1_} and, in base58,
 *
 * <pre>
 * | key (32) | varint expiry in seconds since 1970 | varint n | peer ID (n) | varint m | address (m) | ... | CRC-32 (4) |
 * </pre>
 *
 * @param key the guest key that the inviting peer accepts
 * @param expires for messages only; the inviting peer enforces its own copy
 * @param inviter the inviting peer
 * @param addresses its addresses, without its ID
 * @spec bundles/invitations/README.md "The invitation"
 */
record Invitation(NetworkSecret key, Instant expires, PeerId inviter, List<Multiaddr> addresses) {
    private static final String VERSION = "1";
    private static final String PREFIX = "pinion" + VERSION + "_";
    private static final Pattern FORM = Pattern.compile("pinion([0-9]{1,4})_(.*)");
    /** What mail programs and chats add: line breaks, quote marks, and the soft breaks of quoted-printable. */
    private static final Pattern WRAPPING = Pattern.compile("[\\s\\p{Z}\\p{Cf}>=\"'`]");

    private static final int MAX_LENGTH = 4096;

    Invitation {
        addresses = List.copyOf(addresses);
    }

    /**
     * Reads an invitation, also one that was wrapped or quoted.
     *
     * @throws IllegalArgumentException with a message for the user, which does not repeat the text
     */
    static Invitation parse(String text) {
        String bare = WRAPPING.matcher(text).replaceAll("");
        Matcher form = FORM.matcher(bare);
        if (bare.length() > MAX_LENGTH || !form.matches()) {
            throw new IllegalArgumentException(
                    (bare.isEmpty() ? "the invitation is empty" : "this is not an invitation")
                            + "; \"ipfs-cluster-ctl peers invite\" on a member prints one, which begins with "
                            + PREFIX);
        }
        if (!form.group(1).equals(VERSION)) {
            throw new IllegalArgumentException(
                    "the invitation has version " + form.group(1) + ", but this release reads version " + VERSION
                            + "; install the release that the inviting peer runs");
        }
        try {
            return decode(Multibase.base58(form.group(2)));
        } catch (IllegalArgumentException | BufferUnderflowException | DateTimeException e) {
            // The cause may quote a part of the key.
            throw new IllegalArgumentException("the invitation is incomplete or damaged (it has " + bare.length()
                    + " characters); copy all of it again, in quotes if it has several lines");
        }
    }

    private static Invitation decode(byte[] bytes) {
        int length = bytes.length - Integer.BYTES;
        if (length < 0 || ByteBuffer.wrap(bytes).getInt(length) != checksum(bytes, length)) {
            throw new IllegalArgumentException("wrong checksum");
        }
        ByteBuffer in = ByteBuffer.wrap(bytes, 0, length);
        NetworkSecret key = NetworkSecret.of(take(in, NetworkSecret.BYTES));
        Instant expires = Instant.ofEpochSecond(Varint.read(in));
        PeerId inviter = PeerId.ofBytes(take(in, Varint.readInt(in, length)));
        List<Multiaddr> addresses = new ArrayList<>();
        while (in.hasRemaining()) {
            addresses.add(Multiaddr.ofBytes(take(in, Varint.readInt(in, length))));
        }
        return new Invitation(key, expires, inviter, addresses);
    }

    private static byte[] take(ByteBuffer in, int count) {
        byte[] bytes = new byte[count];
        in.get(bytes);
        return bytes;
    }

    /** The text for the user. It contains the key. */
    String format() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.writeBytes(key.bytes());
        out.writeBytes(Varint.encode(expires.getEpochSecond()));
        writeWithLength(out, inviter.bytes());
        addresses.forEach(address -> writeWithLength(out, address.bytes()));
        int checksum = checksum(out.toByteArray(), out.size());
        out.writeBytes(ByteBuffer.allocate(Integer.BYTES).putInt(checksum).array());
        return PREFIX + Multibase.base58(out.toByteArray());
    }

    private static void writeWithLength(ByteArrayOutputStream out, byte[] bytes) {
        out.writeBytes(Varint.encode(bytes.length));
        out.writeBytes(bytes);
    }

    private static int checksum(byte[] bytes, int length) {
        CRC32 crc = new CRC32();
        crc.update(bytes, 0, length);
        return (int) crc.getValue();
    }
}
