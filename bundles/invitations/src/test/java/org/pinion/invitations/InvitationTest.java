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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.libp2p.api.NetworkSecret;

/** The text of an invitation. */
class InvitationTest {
    private final Invitation invitation = new Invitation(
            NetworkSecret.ofHex("00ff".repeat(16)),
            Instant.parse("2030-01-02T03:04:05Z"),
            PeerId.of(PrivateKey.generate(KeyType.ED25519)),
            List.of(Multiaddr.parse("/ip4/10.0.0.1/tcp/9096"), Multiaddr.parse("/dns4/a.example.org/tcp/9096")));
    private final String text = invitation.format();

    @Test
    void itIsOneWordThatNeedsNoQuotes() {
        assertThat(text).matches("pinion1_[0-9A-Za-z]+");
        assertThat(Invitation.parse(text)).isEqualTo(invitation);
    }

    @Test
    void theWrappingOfAMailProgramIsIgnored() {
        for (String lineBreak : List.of("\n", "\r\n> ", "=\r\n", "\u00a0", "\u200b")) {
            assertThat(Invitation.parse("> " + text.replaceAll(".{60}", "$0" + lineBreak) + "\n"))
                    .isEqualTo(invitation);
        }
    }

    @Test
    void everyCutAndEveryChangedCharacterIsDetected() {
        for (int at = "pinion1_".length(); at < text.length(); at++) {
            String cut = text.substring(0, at);
            String changed = cut + (text.charAt(at) == 'x' ? 'y' : 'x') + text.substring(at + 1);
            assertThatThrownBy(() -> Invitation.parse(cut)).hasMessageContaining("incomplete or damaged");
            assertThatThrownBy(() -> Invitation.parse(changed)).hasMessageContaining("incomplete or damaged");
        }
    }

    @Test
    void otherVersionsAndOtherTextsAreNamed() {
        assertThatThrownBy(() -> Invitation.parse("pinion2_abc")).hasMessageContaining("has version 2");
        assertThatThrownBy(() -> Invitation.parse(" ")).hasMessageContaining("is empty");
        assertThatThrownBy(() -> Invitation.parse(text.substring(3))).hasMessageContaining("not an invitation");
    }
}
