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
package org.pinion.ipfsconnector.ipfshttp;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.names.RoutingDisabledException;

/** IPNS records and DNSLinks through Kubo. Blocks: worker threads only. */
final class NameCalls {
    /** Kubo's own limit for a lookup is one minute. */
    private static final Duration TIMEOUT = Duration.ofSeconds(90);

    private final KuboRpc rpc;
    private final InstantSource clock;

    NameCalls(KuboRpc rpc, InstantSource clock) {
        this.rpc = rpc;
        this.clock = clock;
    }

    /** Replaces the name at the start of a path with its value if one of the sources has it. */
    static String withoutLocalName(String path, List<LocalNames> sources, Instant now) {
        List<String> segments = IpfsPath.split(path);
        if (!path.startsWith("/ipns/") || segments.size() < 2) {
            return path;
        }
        return IpnsNames.parse(segments.get(1)).stream()
                .flatMap(name -> sources.stream().flatMap(source -> source.record(name).stream()))
                .filter(record -> !record.isExpired(now))
                .max(IpnsRecord.PRECEDENCE)
                .map(record -> record.path()
                        .append(segments.subList(2, segments.size()))
                        .toString())
                .orElse(path);
    }

    IpnsRecord fetchRecord(PeerId name) {
        String encoded;
        try {
            encoded = KuboObjects.text(rpc.one(KuboRpc.command("routing/get", "arg", key(name)), TIMEOUT), "Extra");
        } catch (KuboException e) {
            boolean none =
                    e.kuboMessage().contains("not found") || e.kuboMessage().contains("not supported");
            throw new ClusterException(
                    none ? ErrorCode.NOT_FOUND : ErrorCode.UNAVAILABLE,
                    "Kubo found no IPNS record: " + e.kuboMessage(),
                    e);
        }
        try {
            return IpnsRecord.verify(name, Base64.getDecoder().decode(encoded), clock.instant());
        } catch (IllegalArgumentException invalid) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "Kubo returned an " + invalid.getMessage(), invalid);
        }
    }

    void sendRecord(IpnsRecord record) {
        try {
            put(record, false);
        } catch (KuboException e) {
            String message = "Kubo did not publish the record: " + e.kuboMessage();
            if (e.kuboMessage().contains("offline")) {
                // An offline Kubo still resolves the name for its own gateway and clients.
                put(record, true);
                throw new RoutingDisabledException(message);
            }
            boolean older =
                    e.kuboMessage().contains("older value") || e.kuboMessage().contains("old record");
            throw new ClusterException(older ? ErrorCode.BAD_REQUEST : ErrorCode.UNAVAILABLE, message, e);
        }
    }

    private void put(IpnsRecord record, boolean allowOffline) {
        MultipartBody body = new MultipartBody().add("record", List.of(record.bytes()));
        String command = KuboRpc.command(
                "routing/put", "arg", key(record.name()), "allow-offline", String.valueOf(allowOffline));
        try (KuboRpc.Call call = rpc.call(command, TIMEOUT, body)) {
            call.only();
        }
    }

    IpfsPath dnsLink(String domain) {
        String command = KuboRpc.command("name/resolve", "arg", domain, "recursive", "false", "nocache", "true");
        try {
            return IpfsPath.parse(KuboObjects.text(rpc.one(command, TIMEOUT), "Path"));
        } catch (KuboException e) {
            ErrorCode code = e.kuboMessage().contains("more than one")
                    ? ErrorCode.INTERNAL
                    : e.kuboMessage().contains("could not resolve name") ? ErrorCode.NOT_FOUND : ErrorCode.UNAVAILABLE;
            throw new ClusterException(code, "Kubo found no DNSLink: " + e.kuboMessage(), e);
        }
    }

    private static String key(PeerId name) {
        return IpnsNames.path(name).toString();
    }
}
