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
package org.pinion.api.kuborpc;

import java.util.Locale;
import org.pinion.api.common.KuboApiException;
import org.pinion.ipld.dag.unixfs.DirectoryLimits;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.dag.unixfs.Layout;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.spi.adder.AddAttributes;

/**
 * What {@code add} is asked to do.
 *
 * @param dag how content becomes blocks
 * @param attributes which modes and times are kept
 * @param emptyFolders whether folders without content are kept
 * @param wrap whether everything gets a folder around it
 * @param onlyHash whether nothing is stored
 * @param pin whether roots are pinned
 * @param pinName the name of the pins; may be empty
 */
record AddOptions(
        ImportOptions dag,
        AddAttributes attributes,
        boolean emptyFolders,
        boolean wrap,
        boolean onlyHash,
        boolean pin,
        String pinName) {
    private static final int INLINE_BYTES = 32;
    private static final int MAX_INLINE_BYTES = 128;

    /** @param profile the import profile of the node, which counts where the call says nothing; empty = none */
    static AddOptions of(KuboCall call, String profile) {
        refuseOthers(call);
        boolean onlyHash = call.flag("only-hash", false);
        boolean pin = call.flag("pin", true) && !onlyHash;
        if (!pin && call.has("pin-name")) {
            throw new KuboApiException("pin-name option requires pin to be set");
        }
        PinCommands.checkName(call.option("pin-name", ""));
        try {
            AddAttributes attributes = new AddAttributes(
                    call.flag("preserve-mode", false),
                    call.flag("preserve-mtime", false),
                    AddAttributes.parse(
                            call.option("mode", ""), call.option("mtime", ""), call.option("mtime-nsecs", "")));
            return new AddOptions(
                    dag(call, call.option("profile", profile), attributes),
                    attributes,
                    call.flag("empty-dirs", true),
                    call.flag("wrap-with-directory", false),
                    onlyHash,
                    pin,
                    call.option("pin-name", ""));
        } catch (IllegalArgumentException e) {
            throw new KuboApiException(String.valueOf(e.getMessage()), e);
        }
    }

    private static void refuseOthers(KuboCall call) {
        for (String name : new String[] {"nocopy", "fscache"}) {
            if (call.flag(name, false)) {
                throw UnsupportedCommands.filestore("add with " + name);
            }
        }
        if (!call.option("to-files", "").isEmpty()) {
            throw UnsupportedCommands.files("add with to-files");
        }
    }

    /** Raw leaves come with version 1, and version 1 with every hash that version 0 does not have, as in Kubo. */
    private static ImportOptions dag(KuboCall call, String profile, AddAttributes attributes) {
        ImportOptions base = profile.isEmpty() ? ImportOptions.DEFAULT : ImportOptions.ofProfile(profile);
        boolean versionGiven = call.has("cid-version") || !profile.isEmpty();
        String hash = call.option("hash", base.hash()).toLowerCase(Locale.ROOT);
        long code = Hashes.code(hash)
                .orElseThrow(() -> new KuboApiException("unrecognized hash function: \"" + hash + "\""));
        if (!Hashes.isAccepted(code)) {
            throw new KuboApiException("potentially insecure hash functions not allowed");
        }
        int version = call.integer("cid-version", base.cidVersion());
        if (!hash.equals("sha2-256") && version == 0) {
            if (versionGiven) {
                throw new KuboApiException("CIDv0 only supports sha2-256");
            }
            version = 1;
        }
        boolean rawGiven = call.has("raw-leaves") || !profile.isEmpty();
        boolean raw = call.flag("raw-leaves", profile.isEmpty() ? version == 1 : base.rawLeaves());
        if (!attributes.isEmpty()) {
            if (rawGiven && raw) {
                throw new KuboApiException(
                        "raw-leaves can't be used with UnixFS metadata like mode or modification time");
            }
            raw = false;
        }
        Layout layout = call.flag("trickle", base.layout() == Layout.TRICKLE) ? Layout.TRICKLE : Layout.BALANCED;
        DirectoryLimits limits = base.directories();
        return base.withChunker(call.option("chunker", base.chunker()))
                .withCids(version, hash)
                .withRawLeaves(raw)
                .withLayout(layout)
                .withInlineLimitBytes(inline(call))
                .withMaxLinks(call.integer("max-file-links", base.maxLinks()))
                .withDirectories(new DirectoryLimits(
                        call.integer("max-directory-links", limits.maxLinks()),
                        call.integer("max-hamt-fanout", limits.fanout()),
                        limits.estimate()));
    }

    private static int inline(KuboCall call) {
        int limit = call.integer("inline-limit", INLINE_BYTES);
        if (!call.flag("inline", false)) {
            return 0;
        }
        if (limit > MAX_INLINE_BYTES) {
            throw new KuboApiException(
                    "inline-limit " + limit + " exceeds maximum allowed size of " + MAX_INLINE_BYTES + " bytes");
        }
        return limit;
    }
}
