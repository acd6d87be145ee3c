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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BinaryOperator;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.ipld.dag.ipns.IpnsContents;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.names.IpnsRouting;

/** The commands that get, put and inspect signed IPNS records. */
final class RecordCommands {
    /** The number of Kubo's routing event that carries a value. */
    private static final int VALUE_EVENT = 5;

    private final EmbeddedNode node;
    private final InstantSource clock;

    RecordCommands(EmbeddedNode node, InstantSource clock) {
        this.node = node;
        this.clock = clock;
    }

    List<Command> commands() {
        return List.of(
                Command.of("routing/get", this::routingGet),
                Command.of("routing/put", this::routingPut, "allow-offline"),
                Command.of("name/get", this::nameGet),
                Command.of("name/put", this::namePut, "allow-offline", "quiet"),
                Command.of("name/inspect", this::inspect, "verify", "dump"));
    }

    /** Kubo's error for a record that was not published. */
    static KuboApiException notSent(ClusterException failure) {
        String offline = failure.code() == ErrorCode.UNAVAILABLE
                ? "can't publish while offline: pass `--allow-offline` to override: "
                : "";
        return new KuboApiException(offline + failure.getMessage(), failure);
    }

    private static PeerId name(String text) {
        return IpnsNames.parse(text)
                .orElseThrow(() -> new KuboApiException("invalid IPNS name: \"" + text + "\" is not the id of a key"));
    }

    private static PeerId routingKey(String text) {
        if (!text.startsWith("/ipns/")) {
            throw new KuboApiException("invalid key");
        }
        return name(text);
    }

    private static Object event(String extra, String id) {
        return PlainJson.object("Extra", extra, "ID", id, "Responses", null, "Type", VALUE_EVENT);
    }

    private void routingGet(KuboCall call) throws IOException {
        byte[] record = get(call, routingKey(call.queryArgs("key").get(0)));
        if (KuboCall.encoding(call.exchange().request()).equals("text")) {
            Reply.bytes(call, "text/plain", record);
        } else {
            Reply.Values out = Reply.values(call);
            out.now(event(Base64.getEncoder().encodeToString(record), ""));
        }
    }

    private void nameGet(KuboCall call) throws IOException {
        Reply.bytes(call, IpnsRecord.MEDIA_TYPE, get(call, name(call.queryArg("name"))));
    }

    /** Like Kubo, it asks the network every time. A local name is returned if the network has nothing better. */
    private byte[] get(KuboCall call, PeerId name) {
        IpnsRouting routing = node.ipns();
        CompletableFuture<IpnsRecord> known = routing.get(name);
        CompletableFuture<IpnsRecord> best = routing.lookUp(name)
                .exceptionallyCompose(failure -> known)
                .thenCombine(known, BinaryOperator.maxBy(IpnsRecord.PRECEDENCE));
        try {
            return EmbeddedNode.await(best, call.deadline()).bytes();
        } catch (ClusterException e) {
            throw new KuboApiException("routing: not found: " + e.getMessage(), e);
        }
    }

    private void routingPut(KuboCall call) throws IOException {
        PeerId name = routingKey(call.queryArg("key"));
        put(call, name, "value-file");
        Reply.values(call).now(event("", name.toString()));
    }

    private void namePut(KuboCall call) throws IOException {
        PeerId name = name(call.queryArg("name"));
        IpfsPath value = IpnsContents.parse(put(call, name, "record").bytes()).value();
        Reply.single(
                call, PlainJson.object("Name", IpnsNames.text(name), "Value", value == null ? "" : value.toString()));
    }

    private IpnsRecord put(KuboCall call, PeerId name, String argument) throws IOException {
        IpnsRouting routing = node.ipns();
        try {
            IpnsRecord record = IpnsRecord.verify(name, call.file(argument, IpnsRecord.MAX_BYTES), clock.instant());
            EmbeddedNode.await(routing.put(record, call.flag("allow-offline", false)), call.deadline());
            return record;
        } catch (IllegalArgumentException invalid) {
            throw new KuboApiException(String.valueOf(invalid.getMessage()), invalid);
        } catch (ClusterException e) {
            throw notSent(e);
        }
    }

    private void inspect(KuboCall call) throws IOException {
        byte[] record = call.file("record", IpnsRecord.MAX_BYTES);
        IpnsContents contents;
        try {
            contents = IpnsContents.parse(record);
        } catch (IllegalArgumentException e) {
            throw new KuboApiException("record is malformed: " + e.getMessage(), e);
        }
        IpfsPath value = contents.value();
        Instant validUntil = contents.validUntil();
        Duration ttl = contents.ttl();
        Object entry = PlainJson.object(
                "Value", value == null ? "" : value.toString(),
                "ValidityType", contents.validityType(),
                "Validity", validUntil == null ? null : goTime(validUntil),
                "Sequence", contents.sequence(),
                "TTL", ttl == null ? null : ttl.toNanos());
        Reply.single(
                call,
                PlainJson.object(
                        "Entry", entry,
                        "PbSize", record.length,
                        "SignatureType", contents.hasLegacyFields() ? "V1+V2" : "V2",
                        "HexDump", call.flag("dump", true) ? NameTextEncoders.hexDump(record) : "",
                        "Validation", call.has("verify") ? validation(name(call.option("verify", "")), record) : null));
    }

    /** Go omits the trailing zeros of the fraction. */
    private static String goTime(Instant time) {
        return time.toString().replaceFirst("(\\.\\d*[1-9])0+Z$", "$1Z");
    }

    private Object validation(PeerId name, byte[] record) {
        String reason = "";
        try {
            IpnsRecord.verify(name, record, clock.instant());
        } catch (IllegalArgumentException invalid) {
            reason = String.valueOf(invalid.getMessage());
        }
        return PlainJson.object("Valid", reason.isEmpty(), "Reason", reason, "Name", IpnsNames.text(name));
    }
}
