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
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.names.ResolveOptions;

/** The commands that resolve a name, and publish one with a key of the node. */
final class NameCommands {
    private final EmbeddedNode node;
    private final NodeKeystore keys;
    private final KeyPublisher publisher;

    NameCommands(EmbeddedNode node, NodeKeystore keys, KeyPublisher publisher) {
        this.node = node;
        this.keys = keys;
        this.publisher = publisher;
    }

    List<Command> commands() {
        return List.of(
                Command.of("name/resolve", this::resolve, "recursive", "nocache", "stream"),
                Command.of(
                        "name/publish",
                        this::publish,
                        "key",
                        "resolve",
                        "lifetime",
                        "ttl",
                        "quieter",
                        "v1compat",
                        "allow-offline",
                        "sequence"));
    }

    private void resolve(KuboCall call) throws IOException {
        String name = call.anyArgs().isEmpty()
                ? PeerId.of(keys.require(NodeKeystore.SELF)).toString()
                : call.queryArg("name");
        IpfsPath path = PathArgument.parse(name.startsWith("/") || name.contains("://") ? name : "/ipns/" + name);
        if (path.namespace() != IpfsPath.Namespace.IPNS) {
            throw new KuboApiException("\"" + name + "\" is not an IPNS name");
        }
        ResolveOptions options = new ResolveOptions(call.flag("recursive", true), !call.flag("nocache", false));
        Reply.single(
                call, PlainJson.object("Path", call.resolveName(path, options).toString()));
    }

    private void publish(KuboCall call) throws IOException, InterruptedException {
        Duration lifetime = duration(call, "lifetime", IpnsRecord.DEFAULT_LIFETIME);
        if (lifetime.isNegative() || lifetime.isZero()) {
            throw new KuboApiException("lifetime must be greater than zero, got " + call.option("lifetime", ""));
        }
        Duration ttl = duration(call, "ttl", Collections.min(List.of(IpnsRecord.DEFAULT_TTL, lifetime)));
        if (ttl.isNegative()) {
            throw new KuboApiException("ttl must not be negative, got " + call.option("ttl", ""));
        }
        if (ttl.compareTo(lifetime) > 0) {
            throw new KuboApiException("ttl (" + GoDuration.format(ttl) + ") must not be greater than lifetime ("
                    + GoDuration.format(lifetime) + ")");
        }
        String value = PathArgument.parse(call.arg("ipfs-path")).toString();
        KeyPublisher.Publication wanted = new KeyPublisher.Publication(
                value, lifetime, ttl, sequence(call), call.flag("v1compat", true), call.flag("allow-offline", false));
        PrivateKey key = keys.require(call.option("key", NodeKeystore.SELF));
        if (call.flag("resolve", true)) {
            try (BlockFetcher blocks = call.blocks(node)) {
                blocks.getWithoutChildren(PathArgument.resolve(call.path(value), blocks));
            }
        }
        try {
            publisher.publish(key, wanted, call.deadline());
        } catch (ClusterException e) {
            throw RecordCommands.notSent(e);
        }
        Reply.single(call, PlainJson.object("Name", IpnsNames.text(PeerId.of(key)), "Value", value));
    }

    private static Duration duration(KuboCall call, String option, Duration otherwise) {
        try {
            return call.has(option) ? GoDuration.parse(call.option(option, "")) : otherwise;
        } catch (IllegalArgumentException e) {
            throw new KuboApiException("error parsing " + option + " option: " + e.getMessage(), e);
        }
    }

    private static @Nullable Long sequence(KuboCall call) {
        String text = call.option("sequence", "");
        try {
            return text.isEmpty() ? null : Long.parseUnsignedLong(text);
        } catch (NumberFormatException e) {
            throw KuboCall.unconvertible(text, "uint64", "sequence");
        }
    }
}
