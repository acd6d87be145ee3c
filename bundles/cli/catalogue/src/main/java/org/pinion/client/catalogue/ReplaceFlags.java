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
package org.pinion.client.catalogue;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.ReplaceOptions;
import org.pinion.client.command.Option;
import org.pinion.spi.adder.AddParams;

/** {@code add --replace} and the options that go with it. */
final class ReplaceFlags {
    static final List<Option> OPTIONS = List.of(
            Option.flag(
                    "make the content the new version of your --name once it is stored, and release the old one",
                    "replace"),
            Option.number("0", "with --replace, how many versions stay pinned; 1 at first, and then as before", "keep"),
            Option.flag(
                    "with --replace, let empty or much smaller content release the last good version", "allow-empty"));

    private static final int NOT_IMPLEMENTED = 501;

    private ReplaceFlags() {}

    /** What to ask of the peer; null without {@code --replace}, or if the peer has no versions and {@link EarlierPins} has to stand in. */
    static @Nullable ReplaceOptions read(CommandRun call, AddParams params) {
        if (!call.flag("replace")) {
            if (call.given("keep") || call.flag("allow-empty")) {
                throw call.unusable(call.given("keep") ? "keep" : "allow-empty", "it needs --replace");
            }
            return null;
        }
        if (params.pin().name().isEmpty() || params.noPin() || params.shard()) {
            throw call.unusable("replace", "it needs --name, and cannot be combined with --no-pin or --shard");
        }
        if (hasVersions(call, params.pin().name())) {
            return options(call);
        }
        if (call.given("keep") && call.number("keep") != 1) {
            throw call.failed(
                    "",
                    "this peer keeps no versions, so nothing was added; --keep needs a peer of Pinion with the feature pinion-names-pins");
        }
        return null;
    }

    private static boolean hasVersions(CommandRun call, String name) {
        try {
            var unused = call.client().versions().history(name);
            return true;
        } catch (ApiException e) {
            if (!isUnsupported(e)) {
                throw e;
            }
            return false;
        }
    }

    /** Whether hidden files are added. A backup needs them, but must not publish keys and passwords unasked. */
    static boolean includesHidden(CommandRun call, boolean replaces) {
        return call.given("hidden") || !replaces
                ? call.flag("hidden")
                : Boolean.TRUE.equals(call.client().whoAmI().privateCluster());
    }

    /** Whether a failure says that the peer has no versions. */
    static boolean isUnsupported(ApiException failure) {
        return failure.code() == NOT_IMPLEMENTED || failure.isAbsentFeature();
    }

    private static ReplaceOptions options(CommandRun call) {
        ReplaceOptions options =
                call.given("keep") ? ReplaceOptions.DEFAULT.keeping(call.number("keep")) : ReplaceOptions.DEFAULT;
        options = call.flag("allow-empty") ? options.allowingEmpty() : options;
        options = call.flag("merge") ? options.merging() : options;
        Duration timeout = StatusWait.timeout(call);
        return timeout.compareTo(Duration.ZERO) > 0 ? options.waitingAtMost(timeout) : options;
    }
}
