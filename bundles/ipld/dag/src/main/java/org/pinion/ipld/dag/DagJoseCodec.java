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
package org.pinion.ipld.dag;

import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/**
 * The dag-jose codec: a JSON Web Signature (JWS) or JSON Web Encryption (JWE) in its general serialization, stored as
 * dag-cbor with bytes where JOSE has base64url. The payload of a JWS is a CID, which the value also shows as {@code
 * link}. Nothing is verified or decrypted.
 *
 * @spec https://ipld.io/specs/codecs/dag-jose/spec/ DAG-JOSE
 */
final class DagJoseCodec implements BlockCodec {
    private static final Shape JWS = new Shape(
            "payload", List.of("payload", "signatures"), "signatures", List.of("header", "protected", "signature"));
    private static final Shape JWE = new Shape(
            "ciphertext",
            List.of("aad", "ciphertext", "iv", "protected", "recipients", "tag", "unprotected"),
            "recipients",
            List.of("header", "encrypted_key"));
    private static final List<String> KNOWN_FIELDS = Stream.of(List.of("link"), JWS.fields(), JWE.fields())
            .flatMap(List::stream)
            .toList();

    /**
     * The fields of a JWS or a JWE.
     *
     * @param content the mandatory field that tells them apart
     * @param parties the field that lists the signatures or recipients
     */
    private record Shape(String content, List<String> fields, String parties, List<String> partyFields) {
        static Shape of(Map<?, ?> object) {
            if (!object.containsKey("ciphertext") && !object.containsKey("payload")) {
                throw new IllegalArgumentException("a dag-jose object needs a payload (JWS) or a ciphertext (JWE)");
            }
            return object.containsKey("ciphertext") ? JWE : JWS;
        }

        boolean isSigned() {
            return content.equals("payload");
        }
    }

    @Override
    public long code() {
        return CodecRegistry.DAG_JOSE;
    }

    @Override
    public String name() {
        return "dag-jose";
    }

    @Override
    public Object decode(byte[] block) {
        Object stored = reader(block).limited().document();
        return valueOf(DataModel.expect(Map.class, stored, "a dag-jose block"));
    }

    /** Makes the checks of {@link #decode} on outlines of the fields, and on one signature or recipient at a time. */
    @Override
    public List<Cid> links(byte[] block) {
        CborReader in = reader(block);
        in.validate();
        Map<String, CborReader> fields = fields(in, KNOWN_FIELDS, "a dag-jose block");
        Shape shape = Shape.of(fields);
        Map<String, @Nullable Object> stored = outlines(fields);
        CborReader parties = fields.get(shape.parties());
        List<Cid> partyLinks = new ArrayList<>();
        if (parties != null && parties.isAt(CborReader.LIST)) {
            parties.elements(party -> {
                Map<?, ?> outlines = outlines(fields(party, shape.partyFields(), "each of the " + shape.parties()));
                partyLinks.addAll(DataModel.links(convert(outlines, shape.partyFields(), shape, false)));
            });
            // One party stands for all, so that their links keep their place among those of the other fields.
            stored.put(shape.parties(), List.of(Map.of("header", partyLinks)));
        }
        return DataModel.links(valueOf(stored));
    }

    private CborReader reader(byte[] block) {
        return new CborReader(DataModel.checkSize(name(), block));
    }

    private static Map<String, CborReader> fields(CborReader in, List<String> wanted, String what) {
        if (!in.isAt(CborReader.MAP)) {
            DataModel.expect(Map.class, in.outline(), what); // fails, and names the kind that is there
        }
        return in.fields(wanted);
    }

    private static Map<String, @Nullable Object> outlines(Map<String, CborReader> fields) {
        Map<String, @Nullable Object> outlines = new LinkedHashMap<>();
        fields.forEach((name, field) -> outlines.put(name, field.fork().outline()));
        return outlines;
    }

    private static Map<String, Object> valueOf(Map<?, ?> stored) {
        Shape shape = Shape.of(stored);
        Map<String, Object> value = new LinkedHashMap<>();
        if (shape.isSigned()) {
            Object link = stored.containsKey("link") ? stored.get("link") : payloadLink(stored);
            value.put("link", DataModel.expect(Cid.class, link, "link of a JWS"));
        }
        value.putAll(convert(stored, shape.fields(), shape, false));
        return value;
    }

    /** Also takes the flattened serialization. Fields that JOSE does not define are dropped, as in Kubo. */
    @Override
    public byte[] encode(@Nullable Object value) {
        Map<?, ?> given = DataModel.expect(Map.class, value, "a dag-jose object");
        Shape shape = Shape.of(given);
        if (shape.isSigned()) {
            Cid payload = payloadLink(given);
            if (given.containsKey("link") && !payload.equals(given.get("link"))) {
                throw new IllegalArgumentException("link of a JWS differs from its payload, which is " + payload);
            }
        }
        Map<String, Object> stored = convert(given, shape.fields(), shape, true);
        Map<String, Object> flattened = convert(given, shape.partyFields(), shape, true);
        if (!stored.containsKey(shape.parties())) {
            stored.put(shape.parties(), List.of(flattened));
        } else if (!flattened.isEmpty()) {
            throw new IllegalArgumentException(
                    "a dag-jose object has both " + shape.parties() + " and " + flattened.keySet());
        }
        for (Object party : DataModel.expect(List.class, stored.get(shape.parties()), shape.parties())) {
            if (shape.isSigned() && !DataModel.has(party, "signature")) {
                throw new IllegalArgumentException("a JWS needs a signature");
            }
        }
        stored.remove("recipients", List.of(Map.of()));
        return DagCbor.encode(stored);
    }

    private static Map<String, Object> convert(Map<?, ?> object, List<String> fields, Shape shape, boolean toBytes) {
        Map<String, Object> converted = new LinkedHashMap<>();
        for (String name : fields) {
            Object field = object.get(name);
            if (field == null && !name.equals(shape.content())) {
                continue;
            }
            if (name.equals(shape.parties())) {
                List<Object> parties = new ArrayList<>();
                for (Object party : DataModel.expect(List.class, field, name + " of a dag-jose object")) {
                    Map<?, ?> partyFields = DataModel.expect(Map.class, party, "each of the " + name);
                    parties.add(convert(partyFields, shape.partyFields(), shape, toBytes));
                }
                converted.put(name, parties);
            } else if (field != null && (name.equals("header") || name.equals("unprotected"))) {
                converted.put(name, field);
            } else {
                byte[] bytes = bytes(field, name);
                converted.put(
                        name,
                        toBytes
                                ? bytes
                                : Base64.getUrlEncoder().withoutPadding().encodeToString(bytes));
            }
        }
        return converted;
    }

    private static byte[] bytes(@Nullable Object field, String name) {
        if (!(field instanceof String text)) {
            return DataModel.expect(byte[].class, field, name + " of a dag-jose object");
        }
        try {
            return Base64.getUrlDecoder().decode(text);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(name + " of a dag-jose object is not base64url: " + e.getMessage(), e);
        }
    }

    private static Cid payloadLink(Map<?, ?> jws) {
        byte[] payload = bytes(jws.get("payload"), "payload");
        try {
            return Cid.ofBytes(payload);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("payload of a JWS is not a CID: " + e.getMessage(), e);
        }
    }
}
