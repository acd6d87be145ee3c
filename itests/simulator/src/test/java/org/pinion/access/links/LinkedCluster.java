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
package org.pinion.access.links;

import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.number;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pinion.access.users.UsersComponent;
import org.pinion.api.restapi.urls.ApiLocator;
import org.pinion.buckets.BucketsComponent;
import org.pinion.buckets.api.Buckets;
import org.pinion.buckets.api.ObjectContent;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.Precondition;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.names.ObjectNames;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.internal.PinNames;
import org.pinion.toolkit.internal.ShareLinks;

/** Simulated peers with users, buckets and links. Content is a number, and the path {@code /N} below any root leads to the content N. */
final class LinkedCluster implements AutoCloseable {

    static final Caller ADA = Caller.user("ada", Role.OWN, "token ada");
    static final Caller BOB = Caller.user("bob", Role.OWN, "token bob");
    static final Caller OPERATOR = Caller.operator("", "");
    static final String GONE = "404 the shared content is no longer pinned";

    final SimulatedCluster cluster;

    /** A link as its recipient has it. */
    record Link(String id, String secret, String hint) {}

    LinkedCluster(SimulatedCluster.Mode mode, int peers) {
        cluster = new SimulatedCluster(mode, 1);
        cluster.section("maintenance.trash").put("retention", "24h");
        cluster.start(peers).peers.forEach(LinkedCluster::startBundles);
        cluster.settle();
        as(OPERATOR).call("UserAdd", "name=ada");
        as(OPERATOR).call("UserAdd", "name=bob");
        cluster.settle();
    }

    private static void startBundles(SimulatedPeer peer) {
        TestServices services = peer.process().services;
        UsersComponent users =
                new UsersComponent(services.context(), peer.process().executors());
        services.put(Users.class, users);
        services.add(EndpointProvider.class, () -> users, Map.of());
        services.put(ContentResolver.class, new Resolver(peer));
        var unusedBuckets =
                new BucketsComponent(services.context(), peer.process().executors());
        services.put(ApiUrls.class, new ApiLocator(services.context()));
        var unusedLinks = new LinksComponent(services.context(), peer.process().executors());
    }

    /** The simulated nodes have no blocks, which the real resolver would read. */
    private record Resolver(SimulatedPeer peer) implements ContentResolver {

        @Override
        public Resolved resolve(String reference, Caller caller) {
            String[] parts = reference.split("/", 2);
            return switch (parts[0]) {
                case "photos" -> {
                    ObjectNames.Entry object = peer.get(ObjectNames.class)
                            .find(caller, parts[0], parts[1])
                            .orElseThrow();
                    yield new Resolved(IpfsPath.parse("/ipfs/" + object.cid()), reference, true);
                }
                case "nightly" -> {
                    Cid live = peer.get(PinNames.class).named(parts[0]).stream()
                            .filter(PinNames.KeptVersion::current)
                            .findFirst()
                            .orElseThrow()
                            .pin()
                            .cid();
                    yield new Resolved(IpfsPath.parse(live + reference.substring(parts[0].length())), parts[0]);
                }
                default -> new Resolved(IpfsPath.parse(reference), "");
            };
        }

        @Override
        public Cid cid(String reference, Caller caller) {
            IpfsPath path = resolve(reference, caller).path();
            return path.bareCid()
                    .orElseGet(
                            () -> TrackerFakes.cid(Integer.parseInt(path.names().get(0))));
        }
    }

    SimulatedClient as(Caller caller) {
        return cluster.peer(0).as(caller);
    }

    /** Long enough for the review of links, and for the pins to follow. */
    void pass() {
        cluster.run(Duration.ofSeconds(40));
    }

    Link share(Caller caller, String reference, String... more) {
        String[] parameters =
                Stream.concat(Stream.of("path=" + reference), Stream.of(more)).toArray(String[]::new);
        Map<?, ?> link = (Map<?, ?>) as(caller).call("ShareCreate", parameters);
        pass();
        return new Link(
                (String) link.get("id"), ((String) link.get("path")).split("/", -1)[2], (String) link.get("hint"));
    }

    void nightly(Caller caller, int content, int keep) {
        as(caller)
                .replace(
                        Pin.of(
                                cid(content),
                                PinOptions.builder().name("nightly").build()),
                        keep);
        pass();
    }

    OpenBucket photos() {
        Buckets buckets = cluster.peer(0).get(Buckets.class);
        buckets.create(ADA, "photos");
        return buckets.open(ADA, "photos");
    }

    /** The content 0 is empty. */
    void put(String key, int content) {
        long bytes = content == 0 ? 0 : 1000;
        photos().put(
                        key,
                        new ObjectContent(
                                content == 0 ? ObjectContent.EMPTY : cid(content),
                                bytes,
                                bytes,
                                "etag" + content,
                                Map.of(),
                                List.of()),
                        Precondition.NONE);
    }

    /** What the gateway of a peer would do: the label and the content if its pin exists, or else the refusal. */
    String open(SimulatedPeer peer, Link link) {
        try {
            ShareLinks.Grant grant = peer.get(ShareLinks.class).verify(link.secret());
            if (grant.cid().equals(ObjectNames.EMPTY)) {
                return grant.label() + " 0";
            }
            return peer.operator().get(grant.pin()).isEmpty() ? "no pin" : grant.label() + " " + number(grant.cid());
        } catch (ClusterException e) {
            return e.httpStatus() + " " + e.getMessage().split(";", 2)[0];
        }
    }

    /** The distinct results of all peers. */
    List<String> open(Link link) {
        return cluster.peers.stream().map(peer -> open(peer, link)).distinct().toList();
    }

    List<String> listed() {
        return as(OPERATOR).column("id", "ShareList");
    }

    List<Integer> pins() {
        return as(OPERATOR).list().stream()
                .map(pin -> pin.cid().equals(ObjectNames.EMPTY) ? 0 : number(pin.cid()))
                .toList();
    }

    long bytesOf(String user) {
        return Long.parseLong(
                as(OPERATOR).column("bytes", "Quota", "user=" + user).get(0));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
