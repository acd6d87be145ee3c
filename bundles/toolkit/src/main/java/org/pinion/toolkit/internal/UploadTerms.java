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
package org.pinion.toolkit.internal;

import java.util.Map;
import java.util.TreeMap;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.placement.PlacementRules;

/**
 * Decides what a pin becomes when an upload turns out to have its content. The uploader has named files and not that pin, so the pin loses
 * nothing. Pure.
 *
 * @spec bundles/cluster/pin-owners.md "An upload that equals a pin"
 */
public final class UploadTerms {
    private UploadTerms() {}

    /** The options of the uploader's own pin after the upload. Both arguments have the cluster's defaults filled in. */
    public static PinOptions over(PinOptions stored, PinOptions upload) {
        PinTerms terms = PinTerms.of(upload).strongest(PinTerms.of(stored));
        Map<String, String> metadata = new TreeMap<>(stored.metadata());
        if (upload.mode() == PinMode.RECURSIVE) {
            metadata.remove(PinMerge.PATH_KEY);
        }
        metadata.putAll(upload.metadata());
        Map<String, String> rules = PlacementRules.of(stored);
        // Placement rules and copies on every peer exclude each other, so the pin keeps the one that it has.
        if (!rules.isEmpty() || stored.replicationMin() < 0) {
            metadata.keySet().removeAll(PlacementRules.of(upload).keySet());
            metadata.putAll(rules);
            terms = terms.min() < 0 ? terms.replicatedAs(PinTerms.of(stored)) : terms;
        }
        return terms.applyTo(upload)
                .name(stored.name().isEmpty() ? upload.name() : stored.name())
                .metadata(metadata)
                .origins(upload.origins().isEmpty() ? stored.origins() : upload.origins())
                .build();
    }

    /**
     * The options of the operator's first claim on a pin of other owners. These keep their own terms, but the pin shows the operator's name
     * and follows the operator's placement rules.
     */
    public static PinOptions beside(PinOptions shared, PinOptions upload) {
        PinOptions.Builder kept = upload.toBuilder().name(upload.name().isEmpty() ? shared.name() : upload.name());
        Map<String, String> rules = PlacementRules.of(shared);
        if (!rules.isEmpty()) {
            kept.replication(shared.replicationMin(), shared.replicationMax()).metadata(rules);
        }
        return over(kept.build(), upload);
    }
}
