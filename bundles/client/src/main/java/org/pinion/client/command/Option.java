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
package org.pinion.client.command;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.pinion.spi.config.GoDuration;

/**
 * One option of a command. One dash before a name and two are the same. Any thread.
 *
 * @param names all spellings without dashes; the long one that the help shows is first
 * @param kind what its value is
 * @param otherwise the default
 * @param description for the help
 * @param words what it can be, for completion; empty = too many to list. Only a {@link Kind#CHOICE} is checked against
 *     them: what else a text may be is known to who reads it
 * @param format what its value names, such as {@code peer}, for completion; may be empty
 * @param hidden those of the names that the help leaves out, such as the spellings of IPFS Cluster
 */
public record Option(
        List<String> names,
        Kind kind,
        String otherwise,
        String description,
        List<String> words,
        String format,
        List<String> hidden) {
    /** What an option takes. */
    public enum Kind {
        /** Nothing, or {@code =true} and {@code =false}. */
        FLAG,
        /** Any text. */
        TEXT,
        /** One of its words, or nothing. */
        CHOICE,
        /** A whole number. */
        NUMBER,
        /** A duration such as 1h30m. */
        DURATION,
        /** Any text, several times. */
        TEXTS
    }

    /** Copies the lists. */
    public Option {
        names = List.copyOf(names);
        words = List.copyOf(words);
        hidden = List.copyOf(hidden);
    }

    /** An option that can be too much to be listed. */
    public Option(List<String> names, Kind kind, String otherwise, String description) {
        this(names, kind, otherwise, description, List.of(), "", List.of());
    }

    /** An option without a value; off unless given. */
    public static Option flag(String description, String... names) {
        return new Option(List.of(names), Kind.FLAG, "false", description);
    }

    /** An option with any text. */
    public static Option text(String otherwise, String description, String... names) {
        return new Option(List.of(names), Kind.TEXT, otherwise, description);
    }

    /** An option with a whole number. */
    public static Option number(String otherwise, String description, String... names) {
        return new Option(List.of(names), Kind.NUMBER, otherwise, description);
    }

    /** An option with a duration with units, as in Go. */
    public static Option duration(String otherwise, String description, String... names) {
        return new Option(List.of(names), Kind.DURATION, otherwise, description);
    }

    /** An option with any text, which can be given several times. */
    public static Option texts(String description, String... names) {
        return new Option(List.of(names), Kind.TEXTS, "", description);
    }

    /** An option that is one of some words, or not given. */
    public static Option choice(List<String> words, String description, String... names) {
        return new Option(List.of(names), Kind.CHOICE, "", description).such(words);
    }

    /** The same with words for completion. */
    public Option such(List<String> some) {
        return new Option(names, kind, otherwise, description, some, format, hidden);
    }

    /** The same option, whose value names something else. */
    public Option withFormat(String other) {
        return new Option(names, kind, otherwise, description, words, other, hidden);
    }

    /** The same option without some of its spellings. */
    public Option without(List<String> spellings) {
        List<String> left = new ArrayList<>(names);
        left.removeAll(spellings);
        return new Option(left, kind, otherwise, description, words, format, hidden);
    }

    /** The same option with more spellings, which the help leaves out. */
    public Option alsoSpelled(String... spellings) {
        List<String> all = new ArrayList<>(names);
        all.addAll(List.of(spellings));
        List<String> unlisted = new ArrayList<>(hidden);
        unlisted.addAll(List.of(spellings));
        return new Option(all, kind, otherwise, description, words, format, unlisted);
    }

    /** How it is called in the help and in messages. */
    public String name() {
        return names.get(0);
    }

    /** Whether it takes no value from the next word. */
    public boolean isFlag() {
        return kind == Kind.FLAG;
    }

    /** The spellings that are shown: one dash for a letter, two for a word. */
    public List<String> dashed() {
        return names.stream()
                .filter(name -> !hidden.contains(name))
                .map(Option::withDashes)
                .toList();
    }

    /** The hidden spellings with their dashes. */
    public List<String> dashedHidden() {
        return hidden.stream().map(Option::withDashes).toList();
    }

    private static String withDashes(String name) {
        return (name.length() == 1 ? "-" : "--") + name;
    }

    /** The value in its usual form. A wrong one is refused even where the option has no effect. */
    String checked(String value) {
        return switch (kind) {
            case FLAG ->
                switch (value) {
                    case "1", "t", "T", "true", "True", "TRUE" -> "true";
                    case "0", "f", "F", "false", "False", "FALSE" -> "false";
                    default -> throw new IllegalArgumentException("neither true nor false");
                };
            case NUMBER -> parsed(value, Integer::parseInt, "not a whole number");
            case DURATION -> parsed(value, GoDuration::parse, "not a duration with units, such as 1h30m or 10s");
            case CHOICE -> {
                if (!value.isEmpty() && !words.contains(value)) {
                    throw new IllegalArgumentException("one of " + words);
                }
                yield value;
            }
            case TEXT, TEXTS -> value;
        };
    }

    private static String parsed(String value, Consumer<String> parser, String why) {
        try {
            parser.accept(value);
            return value;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(why, e);
        }
    }
}
