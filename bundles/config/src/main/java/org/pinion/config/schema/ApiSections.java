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

import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.config.schema.SettingKey.Applies;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;

/** The {@code api} sections. */
final class ApiSections {
    static final Section RESTAPI = http(
            "restapi",
            "/ip4/127.0.0.1/tcp/9094",
            // ours: listeners for clients of the 0.11 era
            addresses("legacy_http_listen_multiaddress")
                    .about("where the API answers in the shapes of version 0.11; not in the reference")
                    .unlessDefault());
    static final Section PINSVCAPI = http("pinsvcapi", "/ip4/127.0.0.1/tcp/9097");

    static final Section IPFSPROXY = Section.of(
                    "api",
                    "ipfsproxy",
                    addresses("listen_multiaddress", "/ip4/127.0.0.1/tcp/9095")
                            .about("where it listens")
                            .zeroIsDefaultToo(),
                    address("node_multiaddress", "/ip4/127.0.0.1/tcp/5001")
                            .about("the node that the proxy stands before: /ip4, /ip6 or /dns with /tcp, or /unix")
                            .dialled("error parsing ipfs node_multiaddress"),
                    bool("node_https", false).about("speak TLS with the node").unlessDefault(),
                    text("log_file", "")
                            .about("file of the request log, below the peer's folder; empty: the log, as ipfsproxylog"),
                    timeout("ipfsproxy", "read_timeout", "0s").about("longest time for a whole request; 0s: no limit"),
                    timeout("ipfsproxy", "read_header_timeout", "5s")
                            .about("longest time for the headers of a request"),
                    timeout("ipfsproxy", "write_timeout", "0s").about("longest time for a whole answer; 0s: no limit"),
                    timeout("ipfsproxy", "idle_timeout", "1m")
                            .about("how long a connection may wait for its next request"),
                    integer("max_header_bytes", 4096)
                            .about("larger headers get 431; the request line may have 1 MiB")
                            .zeroIsDefaultToo()
                            .must(
                                    value -> (Long) value >= 4096,
                                    "4096 or more",
                                    "ipfsproxy.max_header_size must be greater or equal to 4096"),
                    of("extract_headers_extra", ValueType.TEXT_LIST, List.of())
                            .about("headers of the node that the cluster's answers carry too")
                            .unlessDefault(),
                    text("extract_headers_path", "/api/v0/version")
                            .about("what the node is asked for them")
                            .zeroIsDefaultToo()
                            .unlessDefault(),
                    duration("extract_headers_ttl", "5m")
                            .about("how long they are remembered; 0s: for ever")
                            .unlessDefault()
                            .notNegative("ipfsproxy.extract_headers_ttl is invalid"))
            .with((values, given, folder, out) -> ApiFileChecks.checkLog("log_file", values, folder, out))
            .applies(Applies.AGAIN);

    private static final Set<Object> IMPORT_PROFILES = Set.of("", "unixfs-v1-2025", "unixfs-v0-2015", "legacy-cid-v0");

    /** The Kubo-compatible API of the embedded node; ours. */
    static final Section KUBORPC = Section.of(
                    "api",
                    "kuborpc",
                    addresses("listen_multiaddress", "/ip4/127.0.0.1/tcp/5001")
                            .about("where it listens")
                            .zeroIsDefaultToo(),
                    timeout("kuborpc", "read_header_timeout", "5s").about("longest time for the headers of a request"),
                    timeout("kuborpc", "idle_timeout", "2m")
                            .about("how long a connection may wait for its next request"),
                    integer("max_header_bytes", 4096)
                            .about("larger headers get 431")
                            .zeroIsDefaultToo()
                            .must(value -> (Long) value >= 4096, "4096 or more", "kuborpc.max_header_bytes is invalid"),
                    text("import_profile", "")
                            .about("how an add without options makes CIDs; empty: as Kubo without a profile")
                            .unlessDefault()
                            .must(
                                    value -> IMPORT_PROFILES.contains(value),
                                    "one of unixfs-v1-2025, unixfs-v0-2015, legacy-cid-v0",
                                    "kuborpc.import_profile is invalid"),
                    // whose pages may send commands; nobody's by default
                    of("cors_allowed_origins", ValueType.TEXT_LIST, List.of())
                            .about("whose pages may send commands; * is everybody's")
                            .unlessDefault(),
                    bool("cors_allow_credentials", false)
                            .about("let browsers send credentials")
                            .unlessDefault(),
                    timeout("kuborpc", "cors_max_age", "0s")
                            .about("how long browsers may remember these rules")
                            .unlessDefault())
            .onlyWhenPresent()
            .applies(Applies.AGAIN);

    /** The read-only gateway to the embedded node's content; ours. */
    static final Section GATEWAY = http(
                    "gateway",
                    Stream.of(keys("gateway", "/ip4/127.0.0.1/tcp/8080"))
                            .map(SettingKey::orDefault)
                            .toArray(SettingKey[]::new))
            .onlyWhenPresent();

    private static final Set<Object> CHANGERS = Set.of("users", "anyone", "nobody");

    /** The console beside the REST API; ours. */
    static final Section WEBUI = Section.of(
                    "api",
                    "webui",
                    text("change_settings", "users")
                            .about(
                                    "who may change settings and swap components there: the REST API's users (nobody while it"
                                            + " has none), anyone who may call it, or nobody")
                            .must(
                                    value -> CHANGERS.contains(value),
                                    "one of users, anyone, nobody",
                                    "webui.change_settings is invalid"),
                    text("gateway_url", "")
                            .about(
                                    "where shared links lead; empty: the peer's own gateway, if the browser can reach it")
                            .unlessDefault()
                            .must(
                                    value -> value.toString().matches("(https?://.+)?"),
                                    "begins with https:// or http://",
                                    "webui.gateway_url is invalid"))
            .onlyWhenPresent();

    static final List<Section> ALL = List.of(GATEWAY, IPFSPROXY, KUBORPC, PINSVCAPI, RESTAPI, WEBUI);

    private ApiSections() {}

    private static SettingKey timeout(String name, String path, String fallback) {
        return duration(path, fallback).notNegative(name + "." + path + " is invalid");
    }

    private static Section http(String name, String listen, SettingKey... more) {
        return http(
                name,
                Stream.concat(Stream.of(keys(name, listen)), Stream.of(more)).toArray(SettingKey[]::new));
    }

    private static Section http(String name, SettingKey[] keys) {
        return Section.of("api", name, keys)
                .with((values, given, folder, out) -> check(name, values, folder, out))
                .applies(
                        Applies.AGAIN,
                        "http_listen_multiaddress",
                        "legacy_http_listen_multiaddress",
                        "ssl_cert_file",
                        "ssl_key_file",
                        "read_header_timeout",
                        "idle_timeout",
                        "max_header_bytes",
                        "libp2p_listen_multiaddress",
                        "id",
                        "private_key",
                        "http_log_file");
    }

    private static SettingKey[] keys(String name, String listen) {
        return new SettingKey[] {
            addresses("http_listen_multiaddress", listen)
                    .about("where it listens: addresses with a TCP port, or /unix with a path")
                    .zeroIsDefaultToo(),
            certificates(),
            certificateKey(),
            timeout(name, "read_timeout", "0s").about("longest time for a whole request; 0s: no limit"),
            timeout(name, "read_header_timeout", "5s").about("longest time for the headers of a request"),
            timeout(name, "write_timeout", "0s").about("longest time for a whole answer; 0s: no limit"),
            timeout(name, "idle_timeout", "2m").about("how long a connection may wait for its next request"),
            integer("max_header_bytes", 4096)
                    .about("larger headers get 431")
                    .zeroIsDefaultToo()
                    .must(
                            value -> (Long) value >= 4096,
                            "4096 or more",
                            name + ".max_header_bytes must be not less then 4096"),
            addresses("libp2p_listen_multiaddress")
                    .about("where a libp2p host of its own serves the API, too")
                    .unlessDefault(),
            text("id", "").about("that host's id").unlessDefault(),
            text("private_key", "")
                    .about("that host's private key in base64")
                    .hidden()
                    .unlessDefault(),
            credentials(name),
            text("http_log_file", "").about("file of the request log, below the peer's folder; empty: the log"),
            of("headers", ValueType.LIST_MAP, Map.of())
                    .about("headers for every answer")
                    .orZero(),
            of("cors_allowed_origins", ValueType.TEXT_LIST, List.of("*"))
                    .about("whose pages may ask; * is everybody's")
                    .orZero(),
            of("cors_allowed_methods", ValueType.TEXT_LIST, List.of("GET"))
                    .about("methods that they may use")
                    .orZero(),
            of("cors_allowed_headers", ValueType.TEXT_LIST, List.of()).about("headers that they may send"),
            of(
                            "cors_exposed_headers",
                            ValueType.TEXT_LIST,
                            List.of("Content-Type", "X-Stream-Output", "X-Chunked-Output", "X-Content-Length"))
                    .about("headers of answers that their scripts may read")
                    .orZero(),
            bool("cors_allow_credentials", true)
                    .about("let browsers send credentials")
                    .orZero(),
            timeout(name, "cors_max_age", "0s").about("how long browsers may remember these rules")
        };
    }

    /** Of whatever listens for HTTP. */
    static SettingKey certificates() {
        return text("ssl_cert_file", "")
                .about("PEM file with the certificates, below the peer's folder; empty: no TLS")
                .unlessDefault();
    }

    static SettingKey certificateKey() {
        return text("ssl_key_file", "").about("PEM file with the private key").unlessDefault();
    }

    static SettingKey credentials(String name) {
        return of("basic_auth_credentials", ValueType.TEXT_MAP, null)
                .about("names and passwords; null: everybody may ask")
                .hidden()
                .must(
                        value -> !((Map<?, ?>) value).isEmpty(),
                        "null, or an object with at least one user",
                        name + ".basic_auth_creds should be null or have at least one entry");
    }

    private static void check(String name, SettingValues values, Path folder, Section.Complaints out) {
        boolean libp2p = !values.texts("libp2p_listen_multiaddress").isEmpty();
        boolean id = !values.text("id").isEmpty();
        boolean key = !values.text("private_key").isEmpty();
        if (libp2p || id || key) {
            if (!libp2p || !id || !key) {
                out.add(
                        "libp2p_listen_multiaddress",
                        "given together with id and private_key, or none of them",
                        "all ID, private_key and libp2p_listen_multiaddress should be set",
                        "id",
                        "private_key");
            } else {
                checkIdentity(name, values, out);
            }
        }
        for (String address : values.texts("http_listen_multiaddress")) {
            if (!address.startsWith("/unix/") && !address.contains("/tcp/")) {
                out.add(
                        "http_listen_multiaddress",
                        "an address with a TCP port, like /ip4/127.0.0.1/tcp/9094, or a unix path",
                        "error parsing " + name + ".http_listen_multiaddress: " + address + " cannot be listened on");
            }
        }
        ApiFileChecks.checkTls(values, folder, out);
        ApiFileChecks.checkLog("http_log_file", values, folder, out);
    }

    private static void checkIdentity(String name, SettingValues values, Section.Complaints out) {
        try {
            PeerId own = PeerId.of(PrivateKey.unmarshal(Base64.getDecoder().decode(values.text("private_key"))));
            if (!own.equals(PeerId.parse(values.text("id")))) {
                out.add("id", "the id of private_key, " + own, name + ".ID does not match private_key", "private_key");
            }
        } catch (IllegalArgumentException e) {
            out.add("private_key", "base64 of a libp2p private key", "error parsing " + name + ".private_key");
        }
    }
}
