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

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonTree;
import org.pinion.config.schema.SettingKey.Applies;
import org.pinion.spi.config.GoDuration;

/**
 * The {@code datastore} sections. Those of the reference are made from the values of a new file: they are checked and kept,
 * and choose the default engine.
 */
public final class DatastoreSections {
    /** The engine that stands for the reference's stores. */
    public static final String DEFAULT_ENGINE = "rocksdb";
    /** Stores of the reference, whose own data is never touched. */
    public static final Set<String> REFERENCE = Set.of("badger", "badger3", "leveldb", "pebble");
    /** Our engines. */
    public static final Set<String> OURS = Set.of("rocksdb", "mvstore");

    /** Keys of our default engine. */
    private static final String[] ENGINE = {"cache_bytes", "write_buffer_bytes", "max_open_files"};

    private static final Section MVSTORE =
            Section.of("datastore", "mvstore", folder("")).onlyWhenPresent().applies(Applies.RESTART);

    private static final Section ROCKSDB = Section.of(
                    "datastore",
                    "rocksdb",
                    Stream.concat(Stream.of(folder("")), engineKeys()).toArray(SettingKey[]::new))
            .onlyWhenPresent()
            .applies(Applies.AGAIN)
            .applies(Applies.RESTART, "folder");

    static final List<Section> ALL = all();

    private DatastoreSections() {}

    /** The implementation that serves a section. */
    public static String engine(String name) {
        return REFERENCE.contains(name) ? DEFAULT_ENGINE : name;
    }

    private static List<Section> all() {
        Map<String, @Nullable Object> templates = templates();
        Stream<Section> reference = REFERENCE.stream().sorted().map(name -> section(name, templates.get(name)));
        return Stream.concat(reference, Stream.of(MVSTORE, ROCKSDB)).toList();
    }

    private static SettingKey folder(String fallback) {
        return SettingKey.text("folder", fallback)
                .about("where the store is, below the peer's folder; a place of its own when it is not given")
                .zeroIsDefaultToo()
                .unlessDefault();
    }

    private static Stream<SettingKey> engineKeys() {
        return Stream.of(
                engineKey(ENGINE[0], 32L << 20, 1L << 20, 1L << 40).about("memory for blocks that were read"),
                engineKey(ENGINE[1], 48L << 20, 1L << 20, 1L << 40).about("memory for rows that are in no file yet"),
                engineKey(ENGINE[2], 256, 16, 1_000_000).about("table files held open"));
    }

    private static SettingKey engineKey(String path, long fallback, long least, long most) {
        return SettingKey.integer(path, fallback)
                .zeroIsDefaultToo()
                .unlessDefault()
                .must(
                        value -> (Long) value >= least && (Long) value <= most,
                        "from " + least + " to " + most,
                        "rocksdb." + path + " is invalid");
    }

    private static Map<String, @Nullable Object> templates() {
        try (InputStream in = DatastoreSections.class.getResourceAsStream("datastores.json")) {
            return JsonTree.parseObject(new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.UTF_8));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Section section(String name, @Nullable Object template) {
        List<SettingKey> keys = new ArrayList<>();
        keys.add(folder(name));
        engineKeys().forEach(keys::add);
        collect("", (Map<?, ?>) Objects.requireNonNull(template), keys);
        return new Section("datastore", name, List.copyOf(keys), true, Section.Cross.NONE)
                .applies(Applies.NEVER)
                .applies(Applies.AGAIN, ENGINE)
                .applies(Applies.RESTART, "folder");
    }

    private static void collect(String prefix, Map<?, ?> template, List<SettingKey> keys) {
        template.forEach((name, value) -> {
            String path = prefix + name;
            if (value instanceof Map<?, ?> inner) {
                collect(path + ".", inner, keys);
            } else {
                keys.add(rules(SettingKey.of(path, kind(path, value), fallback(path, value))));
            }
        });
    }

    private static ValueType kind(String path, @Nullable Object value) {
        if (isDuration(path)) {
            return ValueType.DURATION;
        }
        if (value instanceof Boolean) {
            return ValueType.BOOL;
        }
        if (value instanceof BigDecimal || isFloat(path)) {
            return ValueType.FLOAT;
        }
        if (value instanceof Long) {
            return ValueType.INT;
        }
        if (value instanceof List) {
            return ValueType.OBJECT_LIST;
        }
        return value == null ? ValueType.NUMBER_LIST : ValueType.TEXT;
    }

    private static @Nullable Object fallback(String path, @Nullable Object value) {
        if (isDuration(path)) {
            return GoDuration.parse((String) Objects.requireNonNull(value));
        }
        return value instanceof Long && isFloat(path) ? new BigDecimal(value.toString()) : value;
    }

    /** Numbers with a fraction whose default has none. */
    private static boolean isFloat(String path) {
        return path.startsWith("leveldb") && path.endsWith("_multiplier") || path.endsWith("v_log_percentile");
    }

    private static boolean isDuration(String path) {
        return path.equals("gc_interval") || path.equals("gc_sleep");
    }

    private static SettingKey rules(SettingKey key) {
        if (key.path().endsWith("loading_mode")) {
            return key;
        }
        SettingKey merged = key.zeroIsDefaultToo();
        return switch (key.path()) {
            case "gc_discard_ratio" ->
                merged.must(
                        value ->
                                ((BigDecimal) value).signum() > 0 && ((BigDecimal) value).compareTo(BigDecimal.ONE) < 0,
                        "more than 0 and less than 1",
                        "gc_discard_ratio must be more than 0 and less than 1");
            case "gc_interval" -> merged.positive("gc_interval is invalid");
            case "gc_sleep" -> merged.positive("gc_sleep is invalid");
            case "pebble_options.format_major_version" ->
                merged.must(
                        value -> (Long) value >= 13 && (Long) value <= 24,
                        "from 13 to 24",
                        "FormatMajorVersion (%v) must be between 13 and 24");
            default -> merged;
        };
    }
}
