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
package org.pinion.spi.adder;

import java.time.Instant;
import java.util.Locale;
import java.util.function.Supplier;
import org.pinion.ipld.dag.unixfs.DirectoryLimits;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;

/** Reads how to add from a query. Pure; every failure is {@code BAD_REQUEST}. */
public final class AddQuery {
    private static final int DEFAULT_INLINE_BYTES = 32;
    private static final int MAX_INLINE_BYTES = 128;

    private AddQuery() {}

    /**
     * Checks everything that can be checked before content is read.
     *
     * @param now for {@code expire-in}
     */
    public static AddParams read(Exchange.Request request, Instant now) {
        PinOptions given = PinParameters.options(request, now);
        PinOptions options = given.toBuilder()
                .mode(request.parameter("format").equals("car") ? given.mode() : PinMode.RECURSIVE)
                .pinUpdate(null)
                .build();
        String layout = request.parameter("layout");
        if (!layout.isEmpty() && !layout.equals("balanced") && !layout.equals("trickle")) {
            throw PinParameters.bad("layout parameter is invalid");
        }
        String format = oneOf(request, "format", "unixfs", "car", "incremental");
        ImportOptions profile = profile(request);
        int cidVersion = number(request, "cid-version", profile.cidVersion());
        String chunker = request.parameter("chunker");
        String hash = request.parameter("hash");
        AddAttributes attributes = attributes(request);
        boolean rawLeaves =
                PinParameters.bool(request, "raw-leaves", attributes.isEmpty() ? cidVersion > 0 : profile.rawLeaves());
        if (rawLeaves && !attributes.isEmpty()) {
            throw PinParameters.bad("raw-leaves can't be used with UnixFS metadata like mode or modification time");
        }
        // parsed only to refuse what the reference refuses: the client walks the tree
        PinParameters.bool(request, "recursive", false);
        return new AddParams(
                options,
                format,
                layout,
                chunker.isEmpty() ? profile.chunker() : chunker,
                rawLeaves,
                cidVersion,
                hash.isEmpty() ? profile.hash() : hash.toLowerCase(Locale.ROOT),
                PinParameters.bool(request, "wrap-with-directory", false),
                PinParameters.bool(request, "hidden", false),
                PinParameters.bool(request, "progress", false),
                PinParameters.bool(request, "shard", false),
                PinParameters.bool(request, "local", false),
                PinParameters.bool(request, "nocopy", false),
                PinParameters.bool(request, "no-pin", false),
                inlineLimit(request),
                number(request, "max-file-links", profile.maxLinks()),
                number(request, "hamt-threshold", (int) profile.hamtThresholdBytes()),
                directories(request, profile.directories()),
                PinParameters.bool(request, "empty-dirs", true),
                attributes);
    }

    /** What holds where no parameter says otherwise. */
    private static ImportOptions profile(Exchange.Request request) {
        String name = request.parameter("profile");
        return name.isEmpty() ? ImportOptions.DEFAULT : checked(() -> ImportOptions.ofProfile(name));
    }

    private static DirectoryLimits directories(Exchange.Request request, DirectoryLimits otherwise) {
        String estimate = request.parameter("hamt-estimate").isEmpty()
                ? otherwise.estimate().name().toLowerCase(Locale.ROOT)
                : oneOf(request, "hamt-estimate", "links", "block", "disabled");
        int links = number(request, "max-directory-links", otherwise.maxLinks());
        int fanout = number(request, "max-hamt-fanout", otherwise.fanout());
        return checked(() -> new DirectoryLimits(
                links, fanout, DirectoryLimits.Estimate.valueOf(estimate.toUpperCase(Locale.ROOT))));
    }

    /** The mode has another name than in Kubo: {@code mode} is that of the pin. */
    private static AddAttributes attributes(Exchange.Request request) {
        return new AddAttributes(
                PinParameters.bool(request, "preserve-mode", false),
                PinParameters.bool(request, "preserve-mtime", false),
                checked(() -> AddAttributes.parse(
                        request.parameter("file-mode"), request.parameter("mtime"), request.parameter("mtime-nsecs"))));
    }

    private static int number(Exchange.Request request, String name, int otherwise) {
        return request.parameter(name).isEmpty() ? otherwise : PinParameters.integer(request, name);
    }

    private static <T> T checked(Supplier<T> value) {
        try {
            return value.get();
        } catch (IllegalArgumentException e) {
            throw PinParameters.bad(String.valueOf(e.getMessage()));
        }
    }

    /** Not in the reference: as in Kubo. */
    private static int inlineLimit(Exchange.Request request) {
        boolean inline = PinParameters.bool(request, "inline", false);
        int limit = request.parameter("inline-limit").isEmpty()
                ? DEFAULT_INLINE_BYTES
                : PinParameters.integer(request, "inline-limit");
        if (limit < 0 || limit > MAX_INLINE_BYTES) {
            throw PinParameters.bad(
                    "parameter inline-limit invalid: " + limit + " is not from 0 to " + MAX_INLINE_BYTES);
        }
        return inline ? limit : 0;
    }

    private static String oneOf(Exchange.Request request, String name, String... known) {
        String text = request.parameter(name);
        for (String value : known) {
            if (text.equals(value)) {
                return value;
            }
        }
        if (text.isEmpty()) {
            return known[0];
        }
        throw PinParameters.bad("parameter " + name + " invalid: \"" + text + "\"");
    }
}
