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

import org.pinion.names.publisher.following.NameFollower;
import org.pinion.names.publisher.keys.PublishingPeers;
import org.pinion.names.publisher.keys.RecordSigner;
import org.pinion.names.publisher.keys.SealingSecrets;
import org.pinion.names.publisher.pins.VersionPins;
import org.pinion.names.publisher.publishing.Republisher;
import org.pinion.names.publisher.store.NameStore;

/** The parts of the bundle that the periodic work drives. */
record NameServices(
        NameStore store,
        SealingSecrets secrets,
        PublishingPeers peers,
        RecordSigner signer,
        VersionPins pins,
        Republisher republisher,
        NameFollower follower) {}
