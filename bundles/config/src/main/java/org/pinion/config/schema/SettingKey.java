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

import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.ipfsconnector.RpcEndpoint;

/**
 * One key of a section.
 *
 * @param path names from the section down, joined by dots: {@code connection_manager.high_water}
 * @param kind its form
 * @param fallback the default; null = no value
 * @param missing what happens when the key's object is there without it
 * @param zeroIsDefault whether 0, false and empty mean the default
 * @param written when {@code init} writes it
 * @param secret whether it never becomes a component property
 * @param badText what happens when the text cannot be read
 * @param rules checks of the final value
 * @param applies when a changed value counts in a running peer
 * @param text what it is, for people who write a file
 */
public record SettingKey(
        String path,
        ValueType kind,
        @Nullable Object fallback,
        Missing missing,
        boolean zeroIsDefault,
        Written written,
        boolean secret,
        BadText badText,
        List<Rule> rules,
        Applies applies,
        String text) {
    /** What a missing key means. */
    public enum Missing {
        DEFAULT,
        ZERO
    }

    /** When a key goes into a new file. */
    public enum Written {
        ALWAYS,
        IF_NOT_DEFAULT,
        NEVER
    }

    /** What a text of the wrong form means. */
    enum BadText {
        FAULT,
        /** Keeps the default, as the reference does. */
        DEFAULT,
        /** Counts as zero, so that a rule refuses it, as the reference does. */
        ZERO
    }

    /** When a changed value counts in a running peer. */
    public enum Applies {
        AT_ONCE("applied at once"),
        /** Listeners or connections are opened again, or the component is. */
        AGAIN("component started again"),
        RESTART("needs a restart of the peer"),
        /** Checked and kept for the reference. */
        NEVER("has no effect here");

        private final String words;

        Applies(String words) {
            this.words = words;
        }

        /** As in answers and in the documentation's table. */
        public String words() {
            return words;
        }

        /** Whether components of a running peer see it. */
        public boolean isLive() {
            return this == AT_ONCE || this == AGAIN;
        }
    }

    /**
     * What a value must be.
     *
     * @param holds the check; never given null
     * @param range the allowed range in words
     * @param text the reference's message, for tools that look for it; {@code %v} stands for the value
     */
    public record Rule(Predicate<Object> holds, String range, String text) {}

    static SettingKey of(String path, ValueType kind, @Nullable Object fallback) {
        return new SettingKey(
                path,
                kind,
                fallback,
                Missing.DEFAULT,
                false,
                Written.ALWAYS,
                false,
                BadText.FAULT,
                List.of(),
                Applies.AT_ONCE,
                "");
    }

    static SettingKey text(String path, String fallback) {
        return of(path, ValueType.TEXT, fallback);
    }

    static SettingKey bool(String path, boolean fallback) {
        return of(path, ValueType.BOOL, fallback);
    }

    static SettingKey integer(String path, long fallback) {
        return of(path, ValueType.INT, fallback);
    }

    static SettingKey duration(String path, String fallback) {
        return of(path, ValueType.DURATION, GoDuration.parse(fallback));
    }

    static SettingKey addresses(String path, String... fallback) {
        return of(path, ValueType.ADDRESSES, List.of(fallback));
    }

    static SettingKey address(String path, String fallback) {
        return of(path, ValueType.ADDRESS, fallback);
    }

    /** Property name in Config Admin. */
    public String property() {
        return path.replace('_', '.');
    }

    /** Name of the environment variable of this key in a section. */
    public String variable(String prefix) {
        return prefix + path.replace("_", "").replace('.', '_').toUpperCase(Locale.ROOT);
    }

    /** Says what the key is. */
    SettingKey about(String words) {
        return new SettingKey(
                path, kind, fallback, missing, zeroIsDefault, written, secret, badText, rules, applies, words);
    }

    SettingKey positive(String text) {
        return must(SettingKey::isPositive, "more than " + (kind == ValueType.DURATION ? "0s" : "0"), text);
    }

    SettingKey notNegative(String text) {
        return must(
                value -> ValueType.isZero(value) || isPositive(value),
                kind == ValueType.DURATION ? "0s or more" : "0 or more",
                text);
    }

    SettingKey notEmpty(String text) {
        return must(value -> !ValueType.isZero(value), "given", text);
    }

    /** The address of an IPFS node's RPC API. */
    SettingKey dialled(String message) {
        return must(value -> isDialled((String) value), "an address with /tcp, or /unix with a path", message);
    }

    private static boolean isDialled(String address) {
        try {
            return RpcEndpoint.of(Multiaddr.parse(address)).port() > 0;
        } catch (IllegalArgumentException e) {
            return false;
        }
    }

    /** Where a libp2p host listens: the reference has QUIC addresses in its files, which are passed over. */
    SettingKey hasTcp(String message) {
        return must(
                value -> ((List<?>) value)
                        .stream().anyMatch(address -> String.valueOf(address).contains("/tcp/")),
                "with at least one address that has /tcp",
                message);
    }

    private static boolean isPositive(Object value) {
        if (value instanceof Duration duration) {
            return !duration.isNegative() && !duration.isZero();
        }
        return value instanceof BigDecimal decimal ? decimal.signum() > 0 : value instanceof Long number && number > 0;
    }

    /** A key without which a present section is refused, because its zero breaks a rule. */
    SettingKey required() {
        return new SettingKey(
                path, kind, fallback, Missing.ZERO, false, written, secret, badText, rules, applies, text);
    }

    SettingKey orZero() {
        return new SettingKey(
                path, kind, fallback, Missing.ZERO, zeroIsDefault, written, secret, badText, rules, applies, text);
    }

    /** In a section of ours it makes no difference whether the section or only the key is missing. */
    SettingKey orDefault() {
        return new SettingKey(
                path, kind, fallback, Missing.DEFAULT, zeroIsDefault, written, secret, badText, rules, applies, text);
    }

    SettingKey zeroIsDefaultToo() {
        return new SettingKey(path, kind, fallback, missing, true, written, secret, badText, rules, applies, text);
    }

    SettingKey unlessDefault() {
        return new SettingKey(
                path,
                kind,
                fallback,
                missing,
                zeroIsDefault,
                Written.IF_NOT_DEFAULT,
                secret,
                badText,
                rules,
                applies,
                text);
    }

    SettingKey neverWritten() {
        return new SettingKey(
                path, kind, fallback, missing, zeroIsDefault, Written.NEVER, secret, badText, rules, applies, text);
    }

    SettingKey hidden() {
        return new SettingKey(
                path, kind, fallback, missing, zeroIsDefault, written, true, badText, rules, applies, text);
    }

    SettingKey ifBad(BadText then) {
        return new SettingKey(
                path, kind, fallback, missing, zeroIsDefault, written, secret, then, rules, applies, text);
    }

    SettingKey applies(Applies when) {
        return new SettingKey(
                path, kind, fallback, missing, zeroIsDefault, written, secret, badText, rules, when, text);
    }

    SettingKey must(Predicate<Object> holds, String range, String message) {
        List<Rule> more = new ArrayList<>(rules);
        more.add(new Rule(holds, range, message));
        return new SettingKey(
                path,
                kind,
                fallback,
                missing,
                zeroIsDefault,
                written,
                secret,
                badText,
                List.copyOf(more),
                applies,
                text);
    }
}
