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
package org.pinion.ipld.multiformats;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class KeyFormatTest {
    private static final byte[] MESSAGE = "message".getBytes(UTF_8);

    @Test
    void keysSurviveBothFormats() {
        for (KeyType type : KeyType.values()) {
            PrivateKey key = PrivateKey.generate(type);
            for (KeyFormat format : KeyFormat.values()) {
                if (type == KeyType.SECP256K1 && format == KeyFormat.PEM_PKCS8) {
                    assertThatThrownBy(() -> format.encode(key)).hasMessageContaining("libp2p-protobuf-cleartext");
                    continue;
                }
                byte[] file = format.encode(key);
                assertThat(KeyFormat.detect(file)).isEqualTo(format);
                assertThat(KeyFormat.parse(format.text()).decode(file)).isEqualTo(key);
            }
        }
    }

    @Test
    void keysThatTheJdkWroteSignForTheirPublicHalf() throws Exception {
        for (Map.Entry<String, String> kind : Map.of(
                        "Ed25519", "Ed25519", "RSA", "SHA256withRSA", "EC", "SHA256withECDSA")
                .entrySet()) {
            KeyPair pair = KeyPairGenerator.getInstance(kind.getKey()).generateKeyPair();
            java.security.Signature verifier = java.security.Signature.getInstance(kind.getValue());
            verifier.initVerify(pair.getPublic());
            verifier.update(MESSAGE);
            PrivateKey key = KeyFormat.PEM_PKCS8.decode(pem(pair.getPrivate().getEncoded()));
            assertThat(verifier.verify(key.sign(MESSAGE))).as(kind.getKey()).isTrue();
        }
    }

    @Test
    void otherFilesAreRefused() {
        for (byte[] file : List.of(new byte[0], MESSAGE, pem(MESSAGE), pem(new byte[] {0x30, 0}))) {
            for (KeyFormat format : KeyFormat.values()) {
                assertThatThrownBy(() -> format.decode(file)).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    private static byte[] pem(byte[] der) {
        return ("-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(der)
                        + "\n-----END PRIVATE KEY-----\n")
                .getBytes(UTF_8);
    }
}
