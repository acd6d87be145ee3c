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
package org.pinion.names.publisher;

import org.pinion.names.common.store.NameStore;
import org.pinion.names.publisher.keys.RecordSigner;
import org.pinion.names.publisher.store.SiteNamespace;
import org.pinion.spi.access.internal.SealedValues;

/** Seals the keys of the names again for a rotation of the recovery secret. Any thread. */
record SealedKeys(NameStore store, RecordSigner signer) implements SealedValues {
    @Override
    public String table() {
        return SiteNamespace.TABLE_NAME;
    }

    @Override
    public int reseal() {
        store.readAll();
        return store.all().stream().mapToInt(signer::reseal).sum();
    }
}
