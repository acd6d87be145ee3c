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

import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.Collection;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;

/**
 * Writes the bytes that Kubo writes, so that the CIDs agree: dag-json without white space and with sorted keys, json
 * indented by tabs and with keys in their order.
 */
final class JsonWriter {
    private static final Comparator<Map.Entry<?, ?>> BY_KEY =
            Comparator.comparing(entry -> LosslessUtf8.encode(key(entry)), Arrays::compareUnsigned);
    private static final char LINE_SEPARATOR = 0x2028;
    private static final char PARAGRAPH_SEPARATOR = 0x2029;

    private final StringBuilder out = new StringBuilder();
    private final boolean dag;

    private JsonWriter(boolean dag) {
        this.dag = dag;
    }

    static byte[] write(@Nullable Object value, boolean dag) {
        JsonWriter writer = new JsonWriter(dag);
        writer.value(value, 0);
        if (value instanceof Map || value instanceof Collection) {
            writer.newLine(0);
        }
        return writer.out.toString().getBytes(StandardCharsets.UTF_8);
    }

    private void value(@Nullable Object value, int depth) {
        DataModel.checkDepth(depth);
        if (value instanceof Map<?, ?> map) {
            map(map, depth);
        } else if (value instanceof Collection<?> list) {
            list(list, depth);
        } else if (value instanceof String text) {
            string(text);
        } else if (value instanceof Double || value instanceof Float) {
            out.append(formatFloat(((Number) value).doubleValue()));
        } else if (value == null || value instanceof Boolean || value instanceof Number) {
            out.append(value);
        } else if (!dag && (value instanceof Cid || value instanceof byte[])) {
            throw new IllegalArgumentException("json has no form for links and bytes; use dag-json");
        } else if (value instanceof Cid link) {
            out.append("{\"/\":\"").append(link).append("\"}");
        } else if (value instanceof byte[] bytes) {
            String base64 = Base64.getEncoder().withoutPadding().encodeToString(bytes);
            out.append("{\"/\":{\"bytes\":\"").append(base64).append("\"}}");
        } else {
            throw new IllegalArgumentException(
                    "JSON has no form for " + value.getClass().getName());
        }
    }

    private void map(Map<?, ?> map, int depth) {
        List<Map.Entry<?, ?>> entries = new ArrayList<>(map.entrySet());
        if (dag) {
            entries.sort(BY_KEY);
        }
        out.append('{');
        String separator = "";
        for (Map.Entry<?, ?> entry : entries) {
            out.append(separator);
            separator = ",";
            newLine(depth + 1);
            string(key(entry));
            out.append(dag ? ":" : ": ");
            value(entry.getValue(), depth + 1);
        }
        if (!entries.isEmpty()) {
            newLine(depth);
        }
        out.append('}');
    }

    private static String key(Map.Entry<?, ?> entry) {
        return DataModel.expect(String.class, entry.getKey(), "a map key");
    }

    private void list(Collection<?> list, int depth) {
        out.append('[');
        String separator = "";
        for (Object element : list) {
            out.append(separator);
            separator = ",";
            newLine(depth + 1);
            value(element, depth + 1);
        }
        if (!list.isEmpty()) {
            newLine(depth);
        }
        out.append(']');
    }

    private void newLine(int depth) {
        if (dag) {
            return;
        }
        // Indentation can make a deeply nested block a hundred times longer.
        if (out.length() > 4 * DataModel.MAX_BLOCK_BYTES) {
            throw new IllegalArgumentException("the value needs more than " + 4 * DataModel.MAX_BLOCK_BYTES
                    + " bytes as indented json; use dag-json");
        }
        out.append('\n').append("\t".repeat(depth));
    }

    private void string(String text) {
        out.append('"');
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            int simple = "\"\\\n\r\t".indexOf(c);
            if (simple >= 0) {
                out.append('\\').append("\"\\nrt".charAt(simple));
            } else if (c < ' ' || c == LINE_SEPARATOR || c == PARAGRAPH_SEPARATOR) {
                out.append("\\u").append(HexFormat.of().toHexDigits(c));
            } else if (LosslessUtf8.isUnpaired(text, i)) {
                out.append("\\u").append("fffd");
            } else {
                out.append(c);
            }
        }
        out.append('"');
    }

    /** Formats as Go and ECMAScript do: the fewest digits, with an exponent only below 1e-6 and from 1e21 on. */
    private static String formatFloat(double value) {
        if (!Double.isFinite(value)) {
            throw new IllegalArgumentException("JSON has no form for " + value);
        }
        String sign = Math.copySign(1, value) < 0 ? "-" : "";
        double magnitude = Math.abs(value);
        if (magnitude == 0) {
            return sign + "0";
        }
        BigDecimal decimal = shortest(magnitude).stripTrailingZeros();
        if (magnitude >= 1e-6 && magnitude < 1e21) {
            return sign + decimal.toPlainString();
        }
        String digits = decimal.unscaledValue().toString();
        int exponent = digits.length() - 1 - decimal.scale();
        String fraction = digits.length() == 1 ? "" : "." + digits.substring(1);
        return sign + digits.charAt(0) + fraction + (exponent < 0 ? "e" : "e+") + exponent;
    }

    /** Before Java 19, {@link Double#toString} sometimes gives more digits than needed, or not the closest ones. */
    private static BigDecimal shortest(double value) {
        BigDecimal exact = new BigDecimal(value);
        BigDecimal best = BigDecimal.valueOf(value).stripTrailingZeros();
        for (int digits = best.precision(); digits > 0; digits--) {
            BigDecimal candidate = exact.round(new MathContext(digits, RoundingMode.HALF_EVEN));
            if (!readsAs(candidate, value)) {
                // Above a power of two the gap between floats is twice as wide as below it.
                candidate = exact.round(new MathContext(digits, RoundingMode.UP));
            }
            if (!readsAs(candidate, value)) {
                break;
            }
            best = candidate;
        }
        return best;
    }

    private static boolean readsAs(BigDecimal decimal, double value) {
        return Double.compare(Double.parseDouble(decimal.toString()), value) == 0;
    }
}
