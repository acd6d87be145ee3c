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
package org.pinion.cluster.host;

import java.util.ArrayList;
import java.util.List;
import org.pinion.libp2p.api.Connection;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.PubSub;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;

/** The connection, stream and gossip figures of the cluster host, for the metrics endpoint. Any thread. */
record ClusterHostFigures(Host host, PubSub pubsub) implements FigureSource {
    @Override
    public List<Figure> figures() {
        List<Figure> all = new ArrayList<>();
        List<Connection> open = List.copyOf(host.connections());
        long dialled = open.stream().filter(Connection::outbound).count();
        long accepted = open.size() - dialled;
        Figure connections = Figure.gauge("pinion_network_connections", "Open connections, by direction", dialled);
        all.add(connections.with("direction", "out"));
        all.add(Figure.gauge(connections.name(), connections.help(), accepted).with("direction", "in"));
        host.traffic()
                .forEach((protocol, traffic) -> all.add(Figure.counter(
                                "pinion_network_streams",
                                "Streams opened by either side, by protocol",
                                traffic.streams())
                        .with("protocol", protocol.isEmpty() ? "none" : protocol)));
        host.traffic()
                .forEach((protocol, traffic) -> all.add(Figure.counter(
                                "pinion_network_writes",
                                "Writes to streams, each of one or more messages, by protocol",
                                traffic.writes())
                        .with("protocol", protocol.isEmpty() ? "none" : protocol)));
        for (PubSub.TopicTraffic topic : pubsub.traffic()) {
            all.add(Figure.gauge("pinion_gossip_peers", "Peers that are subscribed, by topic", topic.peers())
                    .with("topic", topic.topic()));
            all.add(Figure.counter("pinion_gossip_messages", "Valid messages, by topic", topic.delivered())
                    .with("topic", topic.topic()));
            all.add(Figure.counter("pinion_gossip_refused", "Messages that were refused, by topic", topic.refused())
                    .with("topic", topic.topic()));
        }
        return all;
    }
}
