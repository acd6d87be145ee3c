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
package org.pinion.consensus.crdt.gossip;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import org.pinion.common.BoundedMap;
import org.pinion.consensus.common.TrustedPeers;
import org.pinion.consensus.crdt.dag.HeadsMessage;
import org.pinion.consensus.crdt.support.FaultLog;
import org.pinion.consensus.crdt.support.FaultLog.Fault;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.MessageValidator.Verdict;
import org.pinion.libp2p.api.PubSub;
import org.pinion.libp2p.api.PubSubMessage;
import org.pinion.libp2p.api.Registration;
import org.pinion.libp2p.api.Topic;
import org.pinion.libp2p.api.TopicListener;
import org.pinion.spi.consensus.internal.NamedCluster;

/** The topic on which trusted peers announce heads. */
public final class HeadsTopic implements NamedCluster, AutoCloseable {
    private static final int MAX_OUTSIDERS = 4096;
    private static final int MAX_REJECTED = 64;
    private static final int MAX_REJECTED_BYTES = 8192;

    private final PubSub pubsub;
    private final String clusterName;
    private final Topic topic;
    private final FaultLog faults;
    private final TrustedPeers trust;
    /** The last announcement of untrusted peers. A new peer can write before it is admitted, and may repeat that only a minute later. */
    private final Map<PeerId, PubSubMessage> rejected = new BoundedMap<>(MAX_REJECTED, false);
    /** Subscriptions are lost with a connection, while the peer's metrics may still arrive through others. */
    private final Set<PeerId> outsiders = ConcurrentHashMap.newKeySet();

    private volatile List<Registration> registrations = List.of();

    /** Joins the topic and validates its messages. None is delivered before {@link #subscribe}. */
    public HeadsTopic(PubSub pubsub, String clusterName, TrustedPeers trust, FaultLog faults) {
        this.pubsub = pubsub;
        this.clusterName = clusterName;
        this.faults = faults;
        this.trust = trust;
        topic = pubsub.join(TopicName.of(clusterName), this::validate);
    }

    private synchronized Verdict validate(PubSubMessage message) {
        if (trust.isTrusted(message.author())) {
            return Verdict.ACCEPT;
        }
        if (message.data().length <= MAX_REJECTED_BYTES) {
            rejected.put(message.author(), message);
        }
        return Verdict.REJECT;
    }

    /** Delivers the rejected heads of the peers that are trusted now. Thread-safe; {@code onHeads} must not block. */
    public synchronized void trustChanged(BiConsumer<PeerId, List<Cid>> onHeads) {
        for (PubSubMessage message : List.copyOf(rejected.values())) {
            if (trust.isTrusted(message.author())) {
                rejected.remove(message.author());
                received(onHeads, message);
            }
        }
    }

    public Topic topic() {
        return topic;
    }

    @Override
    public String name() {
        return clusterName;
    }

    @Override
    public Affiliation affiliation(PeerId peer) {
        Set<String> topics = pubsub.subscriptions(peer);
        if (topics.contains(topic.name())) {
            outsiders.remove(peer);
            return Affiliation.SAME;
        }
        // the subscription to this topic may have arrived since the check above
        boolean other = topics.stream().anyMatch(name -> TopicName.isOfACluster(name) && !name.equals(topic.name()));
        if (other && outsiders.size() < MAX_OUTSIDERS) {
            outsiders.add(peer);
        }
        return other || outsiders.contains(peer) ? Affiliation.OTHER : Affiliation.UNKNOWN;
    }

    /** Starts delivering announced heads and joining peers; later calls have no effect. Call it on the lane. */
    public void subscribe(BiConsumer<PeerId, List<Cid>> onHeads, Runnable onJoin) {
        if (registrations.isEmpty()) {
            registrations =
                    List.of(topic.subscribe(message -> received(onHeads, message)), topic.listen(new TopicListener() {
                        @Override
                        public void peerJoined(PeerId joined) {
                            onJoin.run();
                        }
                    }));
        }
    }

    private void received(BiConsumer<PeerId, List<Cid>> onHeads, PubSubMessage message) {
        try {
            onHeads.accept(message.author(), HeadsMessage.decode(message.data()));
        } catch (IllegalArgumentException e) {
            faults.peerFault(Optional.of(message.author()), Fault.MESSAGE, String.valueOf(e.getMessage()));
        }
    }

    /** Stops delivering messages. */
    public void unsubscribe() {
        registrations.forEach(Registration::close);
    }

    /** Leaves the topic. */
    @Override
    public void close() {
        topic.close();
    }
}
