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

import java.util.concurrent.CompletionStage;
import org.pinion.spi.config.FollowerTemplate;

/** Derives the configuration for followers from the running peer. Any thread; never blocks. */
public interface FollowerTemplates {
    /**
     * Creates the template and checks the settings of the other trusted peers, which takes up to 15 s if one of them is
     * unreachable.
     *
     * @return fails with {@code BAD_REQUEST} if publishing the secret would let its readers write: under Raft, and when a
     *     trusted peer trusts everybody
     */
    CompletionStage<FollowerTemplate> create();
}
