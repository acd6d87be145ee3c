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
package org.pinion.config.schema;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.pinion.config.schema.Section.Check;
import org.pinion.config.schema.Section.Violations;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.datastore.internal.DiskSetting;

/**
 * The checks that a schema can name for rules across keys, or for rules that need more than the value. They are named rather
 * than shipped as code, so that the offline commands never load a bundle's classes. One class has them all, because a start
 * would otherwise link a lambda for each, once in the launcher and once in the bundle.
 */
final class SectionChecks implements Check {
    private static final Set<String> ATTRIBUTES = Set.of("check", "keys", "message");

    private final Attributes declaration;
    private final List<SettingKey> keys = new ArrayList<>();
    private final List<String> paths;
    private final String check;
    private final String name;
    private final String message;

    private SectionChecks(Attributes declaration, Map<String, SettingKey> declared, String name) {
        this.declaration = declaration.only(ATTRIBUTES);
        this.name = name;
        check = declaration.text("check", "");
        message = declaration.text("message", "").replace("{name}", name);
        paths = declaration.texts("keys");
        for (String path : paths) {
            SettingKey key = declared.get(path);
            if (key == null) {
                throw declaration.invalid("the section has no key " + path);
            }
            keys.add(key);
        }
    }

    /**
     * Parses one item of {@code checks}.
     *
     * @param name the section's name in messages
     */
    static Check parse(Attributes declaration, Map<String, SettingKey> keys, String name) {
        SectionChecks parsed = new SectionChecks(declaration, keys, name);
        if (parsed.check.equals("entries")) {
            return parsed.entries();
        }
        parsed.validateDeclaration();
        return parsed;
    }

    /** Throws unless the check is known, and has keys of the types that it needs. */
    private void validateDeclaration() {
        switch (check) {
            case "at_least", "at_most" -> require(ordered(), ordered());
            case "not_negative_if" -> require(ordered(), ValueType.BOOL);
            case "exclusive" -> require(ValueType.BOOL, ValueType.BOOL);
            case "all_or_none" -> {
                if (paths.size() < 2) {
                    throw declaration.invalid("all_or_none needs two or more keys");
                }
            }
            case "tls_files", "key_pair" -> require(ValueType.TEXT, ValueType.TEXT);
            case "writable_file", "cluster_secret" -> require(ValueType.TEXT);
            case "disks", "trusted_peer_ids", "drop_invalid_peer_ids" -> require(ValueType.TEXT_LIST);
            case "replication_factors" -> require(ValueType.INT, ValueType.INT);
            case "stop_at_invalid_duration" -> {}
            default -> throw declaration.invalid("unknown check \"" + check + "\"");
        }
    }

    @Override
    public void check(SettingValues values, Map<String, Object> given, Path folder, Violations out) {
        switch (check) {
            case "at_least" -> compared("at least", -1, values, out);
            case "at_most" -> compared("at most", 1, values, out);
            case "not_negative_if" -> notNegativeIf(values, out);
            case "exclusive" -> exclusive(values, out);
            case "all_or_none" -> allOrNone(values, out);
            case "tls_files" -> FileChecks.tls(path(0), path(1), values, folder, out);
            case "writable_file" -> FileChecks.writable(path(0), values, folder, out);
            case "disks" -> disks(values, out);
            case "key_pair" -> keyPair(values, out);
            case "cluster_secret" -> clusterSecret(values, out);
            case "replication_factors" -> replicationFactors(values, out);
            case "trusted_peer_ids" -> trustedPeerIds(values, out);
            case "drop_invalid_peer_ids" -> dropInvalidPeerIds(values);
            case "stop_at_invalid_duration" -> stopAtInvalidDuration(values, given);
            default -> throw new IllegalStateException("the check " + check + " has no implementation");
        }
    }

    private String path(int index) {
        return paths.get(index);
    }

    private void require(ValueType... types) {
        if (!keys.stream().map(SettingKey::kind).toList().equals(List.of(types))) {
            throw declaration.invalid(check + " needs keys of the types "
                    + List.of(types).stream().map(ValueType::schemaName).toList());
        }
    }

    /** Returns the type of the first key, which has to be ordered. */
    private ValueType ordered() {
        if (keys.isEmpty() || !keys.get(0).kind().isOrdered()) {
            throw declaration.invalid(check + " needs a number or a duration as its first key");
        }
        return keys.get(0).kind();
    }

    private void compared(String relation, int forbiddenSign, SettingValues values, Violations out) {
        Object value = Objects.requireNonNull(values.get(path(0)));
        Object limit = Objects.requireNonNull(values.get(path(1)));
        if (Integer.signum(RuleParser.compare(value, limit)) == forbiddenSign) {
            String shown = shown(1, limit);
            out.add(
                    path(0),
                    relation + " " + path(1).substring(path(1).lastIndexOf('.') + 1) + " = " + shown,
                    message.replace("{value}", shown(0, value)).replace("{limit}", shown),
                    path(1));
        }
    }

    private String shown(int index, Object value) {
        return keys.get(index).shown(value);
    }

    private void notNegativeIf(SettingValues values, Violations out) {
        ValueType type = ordered();
        Object zero = Objects.requireNonNull(type.zero());
        if (values.bool(path(1)) && RuleParser.compare(Objects.requireNonNull(values.get(path(0))), zero) < 0) {
            out.add(path(0), type.toJson(zero) + " or more", message);
        }
    }

    private void exclusive(SettingValues values, Violations out) {
        if (values.bool(path(0)) && values.bool(path(1))) {
            out.add(path(0), "false while " + path(1) + " is true", message, path(1));
        }
    }

    private void allOrNone(SettingValues values, Violations out) {
        String[] others = paths.subList(1, paths.size()).toArray(String[]::new);
        long empty = paths.stream()
                .filter(path -> ValueType.isZero(values.get(path)))
                .count();
        if (empty != 0 && empty != paths.size()) {
            out.add(
                    path(0),
                    "given together with " + String.join(" and ", others) + ", or none of them",
                    message,
                    others);
        }
    }

    private Check entries() {
        if (keys.size() < 2
                || keys.get(0).kind() != ValueType.OBJECT_MAP
                || keys.stream().anyMatch(SettingKey::secret)) {
            throw declaration.invalid("entries needs an object_map and the keys of its entries, none of them secret");
        }
        return new EntriesCheck(path(0), List.copyOf(keys.subList(1, keys.size())), message);
    }

    private void disks(SettingValues values, Violations out) {
        try {
            DiskSetting.parseAll(values.texts(path(0)));
        } catch (IllegalArgumentException e) {
            out.add(path(0), "a list of FOLDER, FOLDER=CAPACITY or FOLDER=drain", String.valueOf(e.getMessage()));
        }
    }

    private void keyPair(SettingValues values, Violations out) {
        if (values.text(path(0)).isEmpty() || values.text(path(1)).isEmpty()) {
            return;
        }
        try {
            PeerId own = PeerId.of(PrivateKey.unmarshal(Base64.getDecoder().decode(values.text(path(1)))));
            if (!own.equals(PeerId.parse(values.text(path(0))))) {
                out.add(path(0), "the id of " + path(1) + ", " + own, name + ".ID does not match " + path(1), path(1));
            }
        } catch (IllegalArgumentException e) {
            out.add(path(1), "base64 of a libp2p private key", "error parsing " + name + "." + path(1));
        }
    }

    private void clusterSecret(SettingValues values, Violations out) {
        try {
            ClusterSecretHex.decode(values.text(path(0)));
        } catch (IllegalArgumentException e) {
            out.add(path(0), "64 hex digits, or empty for an open network", ClusterSecretHex.CONFIG + e.getMessage());
        }
    }

    private void replicationFactors(SettingValues values, Violations out) {
        long min = values.integer(path(0));
        long max = values.integer(path(1));
        if (min > max || min < -1 || (min == -1) != (max == -1)) {
            String cause =
                    min > max ? "is larger than max" : min < -1 ? "is wrong" : "and max must be -1 when one of them is";
            out.add(
                    path(0),
                    "-1 like " + path(1) + ", or from 1 up to " + path(1) + " = " + max,
                    "cluster." + path(0) + " " + cause,
                    path(1));
        }
    }

    /** Normalizes the IDs. A wildcard replaces the list, and IPFS Cluster does not validate the items after it. */
    private void trustedPeerIds(SettingValues values, Violations out) {
        List<String> trusted = new ArrayList<>();
        for (String peer : values.texts(path(0))) {
            if (peer.equals(SettingValues.ANY_PEER)) {
                values.set(path(0), List.of(SettingValues.ANY_PEER));
                return;
            }
            try {
                trusted.add(PeerId.parse(peer).toString());
            } catch (IllegalArgumentException e) {
                out.add(path(0), "a list of peer ids, or [\"*\"]", "error parsing trusted peers: " + e.getMessage());
                return;
            }
        }
        values.set(path(0), List.copyOf(trusted));
    }

    /** IPFS Cluster silently drops the items that are no peer IDs. */
    private void dropInvalidPeerIds(SettingValues values) {
        values.set(
                path(0),
                values.texts(path(0)).stream().filter(SectionChecks::isPeerId).toList());
    }

    private static boolean isPeerId(String text) {
        try {
            return PeerId.parse(text) != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** IPFS Cluster parses these durations in order, and leaves the defaults from the first invalid one on. */
    private void stopAtInvalidDuration(SettingValues values, Map<String, Object> given) {
        boolean stopped = false;
        for (SettingKey key : keys) {
            stopped |= given.get(key.path()) instanceof String text && !isDuration(text);
            if (stopped) {
                values.set(key.path(), key.fallback());
            }
        }
    }

    private static boolean isDuration(String text) {
        try {
            return text.isEmpty() || GoDuration.parse(text) != null;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }
}
