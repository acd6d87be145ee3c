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
package org.pinion.json;

import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayList;
import java.util.List;

/**
 * The JSON object of a record in the responses of the built-in endpoints: a field for each component, in their order. The server,
 * the client and the OpenAPI document all follow it. Documents have the same purpose, but loading databind for them takes longer
 * than a whole call of ctl. Any thread.
 *
 * @param schemaName its name in the OpenAPI document; empty if it has none
 */
public record RecordShape(String schemaName, Constructor<?> constructor, List<Field> fields) {

    private static final ClassValue<RecordShape> SHAPES = new ClassValue<>() {
        @Override
        protected RecordShape computeValue(Class<?> type) {
            ShapeRules rules = ShapeRules.of(type);
            RecordComponent[] components = type.getRecordComponents();
            Class<?>[] types = new Class<?>[components.length];
            List<Field> fields = new ArrayList<>();
            for (RecordComponent component : components) {
                types[fields.size()] = component.getType();
                fields.add(rules.field(component));
            }
            try {
                Constructor<?> canonical = type.getDeclaredConstructor(types);
                canonical.setAccessible(true);
                return new RecordShape(rules.schemaName(), canonical, List.copyOf(fields));
            } catch (NoSuchMethodException e) {
                throw new IllegalStateException(e);
            }
        }
    };

    /**
     * One component.
     *
     * @param optional whether it is left out if it is null, zero or empty
     * @param nullable whether the component, or its JSON, may be null
     */
    public record Field(
            String key, Type type, Method accessor, boolean optional, boolean nullable, String description) {}

    /** The shape of a record class. */
    public static RecordShape of(Class<?> type) {
        return SHAPES.get(type);
    }
}
