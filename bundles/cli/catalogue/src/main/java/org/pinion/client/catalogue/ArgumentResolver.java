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
package org.pinion.client.catalogue;

import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.model.content.ResolvedContent;
import org.pinion.json.model.content.ResolvedPeer;

/**
 * Reads an argument that names content or a peer. It sends a request only for what it cannot parse. If the peer has no routes for
 * that, as in IPFS Cluster, the error is the parser's.
 *
 * @param doing begins the errors; see {@link CommandRun#wrong}
 */
record ArgumentResolver(CommandRun call, String doing) {
    Cid cid(String text) {
        return target(text).cid();
    }

    /**
     * Where an argument leads.
     *
     * @param object its {@code BUCKET/KEY} if it names an object
     */
    record Target(Cid cid, @Nullable String object) {}

    Target target(String text) {
        try {
            return new Target(Cid.parse(text), null);
        } catch (IllegalArgumentException notACid) {
            return explicit(text)
                    .flatMap(IpfsPath::bareCid)
                    .map(cid -> new Target(cid, null))
                    .or(() -> request("content?follow=true&path=", text, ResolvedContent.class, false)
                            .map(found ->
                                    new Target(IpfsPath.parse(found.path()).root(), found.object())))
                    .orElseThrow(() -> call.wrong(doing, notACid.getMessage()));
        }
    }

    /** The path is not followed, because the routes that pin and unpin do that. */
    ResolvedContent path(String text) {
        try {
            return new ResolvedContent(
                    explicit(text).orElseGet(() -> IpfsPath.parse(text)).toString(), "");
        } catch (InvalidPathException notAPath) {
            return request("content?path=", text, ResolvedContent.class, false)
                    .orElseThrow(() -> malformed(text, notAPath));
        }
    }

    PeerId peer(String text) {
        try {
            return PeerId.parse(text);
        } catch (IllegalArgumentException notAnId) {
            return member(text, false).orElseThrow(() -> call.wrong(doing, notAnId.getMessage()));
        }
    }

    /** Empty for an unknown name. An ambiguous one is still refused. */
    Optional<PeerId> peerIfKnown(String text) {
        try {
            return Optional.of(PeerId.parse(text));
        } catch (IllegalArgumentException notAnId) {
            return member(text, true);
        }
    }

    private Optional<PeerId> member(String name, boolean mayBeUnknown) {
        return request("peer?peer=", name, ResolvedPeer.class, mayBeUnknown).map(ResolvedPeer::id);
    }

    private Optional<IpfsPath> explicit(String text) {
        try {
            return ContentReferences.parseExplicit(text);
        } catch (IllegalArgumentException e) {
            throw malformed(text, e);
        }
    }

    private RuntimeException malformed(String text, IllegalArgumentException failure) {
        Optional<String> reason = failure instanceof InvalidPathException path ? path.cidError() : Optional.empty();
        return call.wrong(doing, reason.orElse("neither a CID nor a path: \"" + text + "\""));
    }

    private <T extends Record & Document> Optional<T> request(
            String route, String text, Class<T> response, boolean mayBeUnknown) {
        if (text.isEmpty()) {
            return Optional.empty();
        }
        String target = "/resolve/" + route + URLEncoder.encode(text, StandardCharsets.UTF_8);
        try {
            return Optional.of(call.client().documents().call("GET", target, response));
        } catch (ApiException e) {
            if (e.isUnknownRoute() || (mayBeUnknown && e.code() == 404)) {
                return Optional.empty();
            }
            if (e.isAbsentFeature()) {
                throw call.wrong(
                        doing,
                        "\"" + text + "\" is not a valid CID or peer ID; to look it up as a name, " + e.getMessage());
            }
            throw e.code() == 400 || e.code() == 404 ? call.wrong(doing, e.getMessage()) : e;
        }
    }
}
