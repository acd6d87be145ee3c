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
package org.pinion.libp2p.api;

import java.util.List;
import java.util.Set;
import org.pinion.ipld.multiformats.PeerId;

/** Publish-subscribe between peers. Any thread. */
public interface PubSub extends AutoCloseable {
    /**
     * Joins a topic. Nothing is subscribed until {@link Topic#subscribe}; until then peers are not told about us.
     *
     * @throws IllegalStateException if the topic is joined already
     */
    Topic join(String name, MessageValidator validator);

    /** Takes other settings while it runs; topics and streams stay. Sizes of messages and queues stay as they were. */
    default void configure(PubSubSettings settings) {}

    /** How the joined topics are doing; of one that was left nothing is known any more. */
    default List<TopicTraffic> traffic() {
        return List.of();
    }

    /**
     * The topics to which a connected peer has subscribed, whether or not this host has joined them. The set is an
     * unmodifiable view that may change while it is read; it is empty for other peers, and if subscriptions are not kept.
     */
    default Set<String> subscriptions(PeerId peer) {
        return Set.of();
    }

    /**
     * What went over a topic since it was joined.
     *
     * @param topic its name
     * @param peers that are subscribed now
     * @param delivered messages that were good, those of this peer too
     * @param refused messages that the validator did not let pass
     */
    record TopicTraffic(String topic, int peers, long delivered, long refused) {}

    /** Leaves all topics and closes the streams. */
    @Override
    void close();
}
