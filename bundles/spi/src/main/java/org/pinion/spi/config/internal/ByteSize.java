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
package org.pinion.spi.config.internal;

import java.math.BigDecimal;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Sizes as people write them: {@code 10GB} (thousands), {@code 512MiB} (powers of 1024), or a number of bytes. As in Kubo,
 * the case of the unit does not matter.
 */
public final class ByteSize {
    private static final Pattern BYTES =
            Pattern.compile("([0-9]+(?:\\.[0-9]+)?) ?([KMGTPE]?)(i?)B?", Pattern.CASE_INSENSITIVE);
    private static final String UNITS = "KMGTPE";

    private ByteSize() {}

    /** A size as IPFS Cluster and Kubo print it: {@code 7 B}, {@code 9.8 GB}, {@code 83 MB}. */
    public static String format(long bytes) {
        if (bytes < 1000) {
            return bytes + " B";
        }
        int unit = 0;
        double scaled = (double) bytes / 1000;
        for (; scaled >= 1000; unit++) {
            scaled /= 1000;
        }
        double rounded = Math.floor(scaled * 10 + 0.5) / 10;
        return (rounded < 10 ? Double.toString(rounded) : Long.toString((long) Math.rint(rounded))) + " "
                + "kMGTPE".charAt(unit) + "B";
    }

    /** Whether a text is a size. */
    public static boolean isOne(String text) {
        return BYTES.matcher(text).matches();
    }

    /**
     * The bytes of a size; what is too large for a {@code long} is the largest one.
     *
     * @throws IllegalArgumentException if it is none
     */
    public static long parse(String text) {
        Matcher matcher = BYTES.matcher(text);
        if (!matcher.matches()) {
            throw new IllegalArgumentException("no size: " + text);
        }
        String unit = matcher.group(2).toUpperCase(Locale.ROOT);
        BigDecimal step = BigDecimal.valueOf(matcher.group(3).isEmpty() ? 1000 : 1024);
        BigDecimal factor = unit.isEmpty() ? BigDecimal.ONE : step.pow(UNITS.indexOf(unit) + 1);
        return new BigDecimal(matcher.group(1))
                .multiply(factor)
                .min(BigDecimal.valueOf(Long.MAX_VALUE))
                .longValue();
    }
}
