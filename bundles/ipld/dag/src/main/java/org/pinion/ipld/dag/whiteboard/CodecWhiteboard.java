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
package org.pinion.ipld.dag.whiteboard;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;
import org.pinion.ipld.dag.BlockCodec;
import org.pinion.ipld.dag.CodecRegistry;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps every {@link BlockCodec} service in the {@link CodecRegistry} for as long as the service is registered. */
@Component(immediate = true)
public final class CodecWhiteboard {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipld.dag");

    private final Map<BlockCodec, CodecRegistry.Registration> registrations = new ConcurrentHashMap<>();

    /** For the component runtime. */
    public CodecWhiteboard() {}

    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    void addCodec(BlockCodec codec) {
        try {
            registrations.computeIfAbsent(codec, CodecRegistry::register);
            LOG.info("codec {} (0x{}) added", codec.name(), Long.toHexString(codec.code()));
        } catch (RuntimeException | LinkageError refused) {
            LOG.error("the codec {} is not used: {}", codec.getClass().getName(), refused.getMessage());
        }
    }

    void removeCodec(BlockCodec codec) {
        CodecRegistry.Registration registration = registrations.remove(codec);
        if (registration != null) {
            registration.close();
            LOG.info("codec {} removed", codec.name());
        }
    }
}
