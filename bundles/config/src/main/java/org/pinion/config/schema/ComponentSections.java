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
package org.pinion.config.schema;

import static org.pinion.config.schema.SettingKey.address;
import static org.pinion.config.schema.SettingKey.addresses;
import static org.pinion.config.schema.SettingKey.bool;
import static org.pinion.config.schema.SettingKey.duration;
import static org.pinion.config.schema.SettingKey.integer;
import static org.pinion.config.schema.SettingKey.of;
import static org.pinion.config.schema.SettingKey.text;

import java.math.BigDecimal;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.pinion.config.schema.SettingKey.Applies;
import org.pinion.config.schema.SettingKey.BadText;
import org.pinion.spi.config.ByteSize;

/** The sections of IPFS connectors, trackers, monitors, allocators, informers and observers. */
final class ComponentSections {
    private static final Pattern AUTHORIZATION =
            Pattern.compile("|basic:[^:\\p{Cntrl}]+:\\P{Cntrl}*|bearer:\\P{Cntrl}+");
    private static final Set<Object> ROUTINGS =
            Set.of("none", "auto", "autoclient", "dht", "dhtclient", "dhtserver", "delegated");
    /** Kinds of data that an asked-for limit names; Kubo's spelling. */
    private static final String BYTES_TEXT = "bytes like 10GB or 512MiB";

    static final Section IPFSHTTP = Section.of(
                    "ipfs_connector",
                    "ipfshttp",
                    address("node_multiaddress", "/ip4/127.0.0.1/tcp/5001")
                            .about(
                                    "Kubo's RPC API: /ip4, /ip6, /dns, /dns4 or /dns6 with /tcp, and /https or /tls after it for TLS; or /unix with a path")
                            .required()
                            .notEmpty(
                                    "error parsing ipfs_node_multiaddress: failed to parse multiaddr \"\": empty multiaddr")
                            .dialled("error parsing ipfs_node_multiaddress"),
                    timeout("ipfshttp", "connect_swarms_delay", "30s")
                            .about(
                                    "when Kubo is told to connect to the other members' nodes, after the start; after a join one monitor_ping_interval later; 0s: not after the start"),
                    timeout("ipfshttp", "ipfs_request_timeout", "5m")
                            .about(
                                    "for short calls, for one step of a list of pins, for a group of blocks (at most 4 MiB)"),
                    timeout("ipfshttp", "pin_timeout", "2m")
                            .about("how long a pin may make no progress; a large one may take days"),
                    timeout("ipfshttp", "unpin_timeout", "3h").about("longest time for unpinning"),
                    timeout("ipfshttp", "repogc_timeout", "24h").about("longest garbage collection"),
                    integer("informer_trigger_interval", 0)
                            .about(
                                    "every how many pin starts, pin ends, block streams and collections all informers measure at once; 0: only at their own times")
                            .notNegative("ipfshttp.informer_trigger_interval"),
                    // ours; Kubo's own spelling in API.Authorizations
                    text("node_authorization", "")
                            .about(
                                    "what Kubo wants to know, spelled as in its API.Authorizations; not in the reference")
                            .hidden()
                            .unlessDefault()
                            .must(
                                    value -> AUTHORIZATION
                                            .matcher((String) value)
                                            .matches(),
                                    "basic:<user>:<password> or bearer:<token>",
                                    "ipfshttp.node_authorization is invalid"),
                    bool("unpin_disable", false).about("unpin nothing in Kubo").unlessDefault())
            .applies(Applies.AGAIN, "node_multiaddress", "node_authorization");

    /** The IPFS node in the process; ours. */
    static final Section EMBEDDED = Section.of(
                    "ipfs_connector",
                    "embedded",
                    addresses("listen_multiaddresses", "/ip4/0.0.0.0/tcp/4001")
                            .about("where the node listens")
                            .zeroIsDefaultToo()
                            .hasTcp("embedded.listen_multiaddresses is invalid"),
                    addresses("announce_multiaddresses")
                            .about("addresses told to others instead of the real ones")
                            .unlessDefault(),
                    of("bootstrap", ValueType.ADDRESS_LIST, List.of()).about("nodes dialled once at the start"),
                    text("routing", "none")
                            .about(
                                    "whom the node asks for content and other nodes, and tells what it has; with Kubo's names: none, auto (DHT and delegated routers), autoclient, dht, dhtclient, dhtserver, delegated")
                            .zeroIsDefaultToo()
                            .unlessDefault()
                            .must(
                                    value -> ROUTINGS.contains(value),
                                    "one of none, auto, autoclient, dht, dhtclient, dhtserver, delegated",
                                    "embedded.routing is invalid"),
                    of("routing_bootstrap", ValueType.ADDRESS_LIST, List.of())
                            .about("peers through which it joins the DHT")
                            .unlessDefault()
                            .must(
                                    ComponentSections::namePeers,
                                    "addresses that end in /p2p/<id>",
                                    "embedded.routing_bootstrap is invalid"),
                    of("routing_endpoints", ValueType.TEXT_LIST, List.of())
                            .about("delegated routers")
                            .unlessDefault()
                            .must(
                                    value -> ((List<?>) value).stream().allMatch(url -> isHttp((String) url)),
                                    "URLs like https://example.com",
                                    "embedded.routing_endpoints is invalid"),
                    bool("http_retrieval", true)
                            .about(
                                    "fetch blocks over HTTP from providers that are trustless gateways; counts with a routing")
                            .unlessDefault(),
                    bool("port_mapping", true)
                            .about(
                                    "ask the router to let the node's port in, by PCP, NAT-PMP or UPnP; counts with a routing")
                            .unlessDefault(),
                    text("provide_strategy", "all")
                            .about(
                                    "what it tells the DHT to have: all blocks, pinned ones, roots of pins, or none; counts with a routing that has the DHT")
                            .zeroIsDefaultToo()
                            .unlessDefault()
                            .must(
                                    value -> Set.of("all", "pinned", "roots", "none")
                                            .contains((String) value),
                                    "one of all, pinned, roots, none",
                                    "embedded.provide_strategy is invalid"),
                    duration("provide_interval", "22h")
                            .about("after how long it tells that again; others forget it after 48h. 0s: never")
                            .unlessDefault()
                            .notNegative("embedded.provide_interval is invalid"),
                    of("peering", ValueType.ADDRESS_LIST, List.of())
                            .about(
                                    "nodes it stays connected to; dialled again after 5 s, then less and less often, at most every 10 min")
                            .must(
                                    ComponentSections::namePeers,
                                    "addresses that end in /p2p/<id>",
                                    "embedded.peering is invalid"),
                    text("storage_max", "10GB")
                            .about(
                                    "most bytes of blocks; more are refused. repo/stat and the metric freespace give less when the disk has less")
                            .zeroIsDefaultToo()
                            .must(value -> ByteSize.isOne((String) value), BYTES_TEXT, "not a size"),
                    duration("connect_swarms_delay", "30s")
                            .about("when the node dials the other members' nodes, after the start; 0s: not then")
                            .notNegative("embedded.connect_swarms_delay is invalid"),
                    duration("pin_timeout", "2m")
                            .about("how long a pin, or the fetching of a block, may go without progress")
                            .positive("embedded.pin_timeout is invalid"),
                    duration("unpin_timeout", "3h")
                            .about("kept for a change to Kubo")
                            .positive("embedded.unpin_timeout is invalid"),
                    duration("repogc_timeout", "24h")
                            .about("longest garbage collection")
                            .positive("embedded.repogc_timeout is invalid"),
                    integer("informer_trigger_interval", 0)
                            .about(
                                    "every how many pin starts, pin ends, block streams and collections all informers measure at once; 0: only at their own times")
                            .notNegative("embedded.informer_trigger_interval is invalid"),
                    bool("unpin_disable", false).about("unpin nothing").unlessDefault())
            .onlyWhenPresent()
            .applies(Applies.AGAIN);

    static final Section STATELESS = Section.of("pin_tracker", "stateless", tracker("statelesstracker"));

    /** The tracker of earlier versions. */
    static final Section MAPTRACKER =
            Section.of("pin_tracker", "maptracker", tracker("maptracker")).onlyWhenPresent();

    static final Section PUBSUBMON = Section.of(
            "monitor",
            "pubsubmon",
            duration("check_interval", "15s")
                    .about("time between looks for metrics that expired")
                    .required()
                    .ifBad(BadText.ZERO)
                    .positive("pubsubmon.check_interval too low"));

    static final Section BALANCED = Section.of(
            "allocator",
            "balanced",
            of("allocate_by", ValueType.TEXT_LIST, List.of("tag:group", "freespace"))
                    .about("metrics that choose the peers of a pin: groups by the first, then by the next, and so on")
                    .zeroIsDefaultToo());

    static final Section DISK = Section.of(
            "informer",
            "disk",
            duration("metric_ttl", "30s")
                    .about("how long a measurement is valid")
                    .required()
                    .ifBad(BadText.ZERO)
                    .positive("disk.metric_ttl is invalid"),
            text("metric_type", "freespace")
                    .about("free bytes, or used ones")
                    .required()
                    .must(
                            value -> Set.of("freespace", "reposize").contains((String) value),
                            "freespace or reposize",
                            "disk.metric_type is invalid"));

    static final Section NUMPIN = Section.of(
                    "informer",
                    "numpin",
                    duration("metric_ttl", "10s")
                            .about("how long a measurement is valid")
                            .positive("numpin.metric_ttl is invalid"))
            .onlyWhenPresent();

    static final Section PINQUEUE = Section.of(
            "informer",
            "pinqueue",
            duration("metric_ttl", "30s")
                    .about("how long a measurement is valid")
                    .required()
                    .ifBad(BadText.ZERO)
                    .positive("pinqueue.metric_ttl is invalid"),
            integer("weight_bucket_size", 100000)
                    .about("queues whose lengths lie in one step of this size weigh the same; 0: every length counts")
                    .orZero()
                    .notNegative("pinqueue.WeightBucketSize is invalid"));

    static final Section TAGS = Section.of(
            "informer",
            "tags",
            duration("metric_ttl", "30s")
                    .about("how long a measurement is valid")
                    .positive("tags.metric_ttl is invalid"),
            of("tags", ValueType.TEXT_MAP, Map.of("group", "default"))
                    .about("names and values; peers with equal values form a group")
                    .orZero());

    static final Section METRICS = Section.of(
                    "observations",
                    "metrics",
                    bool("enable_stats", false).about("offer metrics"),
                    address("prometheus_endpoint", "/ip4/127.0.0.1/tcp/8888")
                            .about("where Prometheus fetches them")
                            .required()
                            .notEmpty("loadMetricsOptions: PrometheusEndpoint multiaddr: empty multiaddr"),
                    duration("reporting_interval", "30s")
                            .about("kept for the reference; figures are always those of the moment"),
                    ApiSections.certificates(),
                    ApiSections.certificateKey(),
                    ApiSections.credentials("metrics").unlessDefault())
            .with((values, given, folder, out) -> {
                ApiFileChecks.checkTls(values, folder, out);
                if (values.bool("enable_stats")
                        && values.duration("reporting_interval").isNegative()) {
                    out.add("reporting_interval", "0s or more", "metrics.reporting_interval is invalid");
                }
            })
            .applies(Applies.AGAIN);

    static final Section TRACING = Section.of(
                    "observations",
                    "tracing",
                    bool("enable_tracing", false).about("send traces"),
                    address("jaeger_agent_endpoint", "/ip4/0.0.0.0/udp/6831")
                            .about("an agent of Jaeger's, which no longer exist: read and kept, never used")
                            .required()
                            .notEmpty("loadTracingOptions: JaegerAgentEndpoint multiaddr: empty multiaddr"),
                    of("sampling_prob", ValueType.FLOAT, new BigDecimal("0.3"))
                            .about("the share of calls that is traced")
                            .orZero(),
                    text("service_name", "cluster-daemon")
                            .about("this peer's name in traces")
                            .orZero(),
                    text("otlp_endpoint", "")
                            .about("the collector that takes them by OTLP over HTTP, like http://127.0.0.1:4318; empty:"
                                    + " what OTEL_EXPORTER_OTLP_ENDPOINT says")
                            .unlessDefault()
                            .must(
                                    value -> value.toString().matches("(https?://.+)?"),
                                    "begins with https:// or http://",
                                    "tracing.otlp_endpoint is invalid"))
            .with((values, given, folder, out) -> {
                if (values.bool("enable_tracing")
                        && values.decimal("sampling_prob").signum() < 0) {
                    out.add("sampling_prob", "0 or more", "tracing.sampling_prob is invalid");
                }
            })
            .applies(Applies.AGAIN);

    static final List<Section> ALL = List.of(
            EMBEDDED,
            IPFSHTTP,
            MAPTRACKER,
            STATELESS,
            PUBSUBMON,
            BALANCED,
            DISK,
            NUMPIN,
            PINQUEUE,
            TAGS,
            METRICS,
            TRACING);

    private ComponentSections() {}

    private static boolean namePeers(Object addresses) {
        return ((List<?>) addresses).stream().allMatch(address -> ((String) address).contains("/p2p/"));
    }

    private static boolean isHttp(String text) {
        try {
            URI url = new URI(text);
            return url.getHost() != null && ("https".equals(url.getScheme()) || "http".equals(url.getScheme()));
        } catch (URISyntaxException e) {
            return false;
        }
    }

    private static SettingKey[] tracker(String name) {
        return new SettingKey[] {
            integer("max_pin_queue_size", 1000000)
                    .about(
                            "operations that wait in each queue; more are refused. Beyond 50,000 waiting pins none is: the others wait in the pin set")
                    .zeroIsDefaultToo()
                    .unlessDefault()
                    .positive(name + ".max_pin_queue_size too low"),
            integer("concurrent_pins", 10)
                    .about("pins that run at once")
                    .zeroIsDefaultToo()
                    .positive(name + ".concurrent_pins is too low")
                    .must(value -> (Long) value <= 10000, "at most 10000", name + ".concurrent_pins is too high"),
            duration("priority_pin_max_age", "24h")
                    .about("older pins go behind younger ones")
                    .positive(name + ".priority_pin_max_age is too low"),
            integer("priority_pin_max_retries", 5)
                    .about("pins that were tried more often go behind the others")
                    .zeroIsDefaultToo()
                    .positive(name + ".priority_pin_max_retries is too low"),
            integer("pin_throttle_rate", 0)
                    .about(
                            "pins that start per second while the pin set changes more than 50 times a second, which gives"
                                    + " faster acknowledgements and later pins; 0: no limit")
                    .unlessDefault()
                    .notNegative(name + ".pin_throttle_rate is too low")
                    .must(value -> (Long) value <= 1000000, "at most 1000000", name + ".pin_throttle_rate is too high")
        };
    }

    private static SettingKey timeout(String name, String path, String fallback) {
        return duration(path, fallback).notNegative(name + "." + path + " invalid");
    }
}
