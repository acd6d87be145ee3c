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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import org.pinion.api.common.KuboApiException;
import org.pinion.ipld.multiformats.KeyFormat;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.json.PlainJson;
import org.pinion.spi.http.internal.CidText;

/** The commands for the node's IPNS keys. */
final class KeyCommands {
    private static final int DEFAULT_RSA_BITS = 2048;
    private static final int CURVE_BITS = 256;
    /** An RSA key of 8,192 bits has less than 7 KiB as PEM. */
    private static final int MAX_KEY_BYTES = 64 << 10;

    private final NodeKeystore keys;

    KeyCommands(NodeKeystore keys) {
        this.keys = keys;
    }

    List<Command> commands() {
        return List.of(
                Command.of("key/gen", this::generate, "type", "size", "ipns-base"),
                Command.of("key/import", this::importKey, "format", "allow-any-key-type", "ipns-base"),
                Command.of("key/list", this::list, "l", "ipns-base"),
                Command.of("key/ls", this::list, "l", "ipns-base"),
                Command.of("key/rm", this::remove, "l", "ipns-base"));
    }

    /** How the option {@code ipns-base} writes the id of a key. */
    private static Function<PeerId, String> idText(KuboCall call) {
        String base = call.option("ipns-base", "base36");
        if (base.equals("b58mh") || base.equals("v0")) {
            return PeerId::toString;
        }
        char prefix = CidText.prefixOf(base);
        return id -> id.toCid().toString(prefix);
    }

    private static Object describe(String name, PrivateKey key, Function<PeerId, String> idText) {
        return PlainJson.object("Name", name, "Id", idText.apply(PeerId.of(key)));
    }

    private static String ownName(String name, String verb) {
        if (name.equals(NodeKeystore.SELF)) {
            throw new KuboApiException("cannot " + verb + " key with name 'self'");
        }
        return name;
    }

    private void generate(KuboCall call) throws IOException {
        String name = ownName(call.queryArg("name"), "create");
        Function<PeerId, String> idText = idText(call);
        String type = call.option("type", "ed25519");
        PrivateKey key = switch (type) {
            case "rsa" -> rsa(call.integer("size", DEFAULT_RSA_BITS));
            case "ed25519", "secp256k1" -> {
                if (call.integer("size", CURVE_BITS) != CURVE_BITS) {
                    throw new KuboApiException("invalid key size: " + type + " keys always have 256 bits");
                }
                yield PrivateKey.generate(KeyType.valueOf(type.toUpperCase(Locale.ROOT)));
            }
            default -> throw new KuboApiException("unrecognized key type: " + type);
        };
        keys.add(name, key);
        Reply.single(call, describe(name, key, idText));
    }

    private static PrivateKey rsa(int bits) {
        try {
            return PrivateKey.generateRsa(bits);
        } catch (IllegalArgumentException e) {
            throw new KuboApiException(String.valueOf(e.getMessage()), e);
        }
    }

    private void importKey(KuboCall call) throws IOException {
        String name = ownName(call.queryArg("name"), "import");
        Function<PeerId, String> idText = idText(call);
        PrivateKey key =
                decode(call.file("key", MAX_KEY_BYTES), call.option("format", KeyFormat.LIBP2P_PROTOBUF.text()));
        if (key.type() == KeyType.ECDSA && !call.flag("allow-any-key-type", false)) {
            throw new KuboApiException("key type ECDSA is not allowed to be imported, only RSA, Ed25519, or Secp256k1;"
                    + " use flag --allow-any-key-type if you are sure of what you're doing");
        }
        keys.add(name, key);
        Reply.single(call, describe(name, key, idText));
    }

    private static PrivateKey decode(byte[] file, String formatName) {
        try {
            KeyFormat format = KeyFormat.parse(formatName);
            if (format == KeyFormat.LIBP2P_PROTOBUF && KeyFormat.detect(file) == KeyFormat.PEM_PKCS8) {
                throw new KuboApiException("unexpected PEM block for format=" + formatName + ": try again with format="
                        + KeyFormat.PEM_PKCS8.text());
            }
            return format.decode(file);
        } catch (IllegalArgumentException e) {
            throw new KuboApiException("cannot import the key with format=" + formatName + ": " + e.getMessage(), e);
        }
    }

    private void list(KuboCall call) throws IOException {
        reply(call, keys.list(), idText(call));
    }

    /** Checks all names before it deletes the first key. */
    private void remove(KuboCall call) throws IOException {
        Function<PeerId, String> idText = idText(call);
        Map<String, PrivateKey> removed = new LinkedHashMap<>();
        for (String name : call.args("name")) {
            removed.put(
                    name,
                    keys.find(ownName(name, "remove"))
                            .orElseThrow(() -> new KuboApiException("no key named " + name + " was found")));
        }
        for (String name : removed.keySet()) {
            keys.remove(name);
        }
        reply(call, removed, idText);
    }

    private static void reply(KuboCall call, Map<String, PrivateKey> byName, Function<PeerId, String> idText)
            throws IOException {
        List<Object> rows = new ArrayList<>();
        byName.forEach((name, key) -> rows.add(describe(name, key, idText)));
        Reply.single(call, PlainJson.object("Keys", rows));
    }
}
