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

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonTree;

/**
 * Typed access to one JSON object of a schema. Every method throws {@link IllegalArgumentException} with the place and the
 * expected form.
 *
 * @param place the position of the object for messages, ending in ": "; empty at the top
 */
record Attributes(String place, Map<String, @Nullable Object> json) {
    /** Rejects other attributes: a misspelled {@code secret} must not pass unnoticed. */
    Attributes only(Collection<String> allowed) {
        for (String name : json.keySet()) {
            if (!allowed.contains(name)) {
                throw invalid("unknown attribute \"" + name + "\"; the attributes are "
                        + String.join(", ", new TreeSet<>(allowed)));
            }
        }
        return this;
    }

    boolean has(String name) {
        return json.get(name) != null;
    }

    String text(String name, String otherwise) {
        return typed(name, String.class, "a string", otherwise);
    }

    boolean flag(String name) {
        return typed(name, Boolean.class, "true or false", false);
    }

    <T> T choice(String name, Map<String, T> choices, String otherwise) {
        String text = text(name, otherwise);
        T chosen = choices.get(text);
        if (chosen == null) {
            throw invalid(name + (has(name) ? " is \"" + text + "\"" : " is missing") + ", must be one of "
                    + String.join(", ", new TreeSet<>(choices.keySet())));
        }
        return chosen;
    }

    List<?> list(String name) {
        return typed(name, List.class, "a list", List.of());
    }

    List<String> texts(String name) {
        List<String> texts = new ArrayList<>();
        for (Object item : list(name)) {
            if (!(item instanceof String text)) {
                throw invalid(name + " must be a list of strings");
            }
            texts.add(text);
        }
        return texts;
    }

    /** Returns an empty object if the attribute is missing. */
    Attributes object(String name) {
        return nested(name, typed(name, Map.class, "an object", Map.of()));
    }

    List<Attributes> objects(String name) {
        List<Attributes> objects = new ArrayList<>();
        for (Object item : list(name)) {
            if (!(item instanceof Map<?, ?> map)) {
                throw invalid(name + " must be a list of objects");
            }
            objects.add(nested(name, map));
        }
        return objects;
    }

    /** Returns these attributes, and those of {@code base} that they do not override. */
    Attributes over(Attributes base) {
        Map<String, @Nullable Object> merged = new LinkedHashMap<>(base.json);
        merged.putAll(json);
        return new Attributes(place, merged);
    }

    IllegalArgumentException invalid(String cause) {
        return new IllegalArgumentException(place + cause);
    }

    @SuppressWarnings("unchecked") // JsonTree makes only maps with string keys
    private Attributes nested(String name, Map<?, ?> map) {
        boolean isContainer = name.equals("sections") || name.equals("keys");
        return new Attributes(isContainer ? place : place + name + ": ", (Map<String, @Nullable Object>) map);
    }

    private <T> T typed(String name, Class<T> type, String expected, T otherwise) {
        Object value = json.get(name);
        if (value != null && !type.isInstance(value)) {
            throw invalid(name + " is " + JsonTree.typeOf(value) + ", must be " + expected);
        }
        return value == null ? otherwise : type.cast(value);
    }
}
