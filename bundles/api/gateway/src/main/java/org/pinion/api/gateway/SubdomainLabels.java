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
package org.pinion.api.gateway;

import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.endpoint.internal.HttpStatusException;

/**
 * Converts the root of a content path to the first label of a subdomain, and back.
 *
 * @spec https://specs.ipfs.tech/http-gateways/subdomain-gateway/
 */
final class SubdomainLabels {
    private static final int MAX_LABEL_CHARS = 63;
    private static final Pattern DOMAIN = Pattern.compile("[a-z0-9_][a-z0-9_.-]{0,252}");

    private SubdomainLabels() {}

    /**
     * The label of a root. It is case-insensitive, and a domain becomes one label so that a wildcard certificate covers it.
     *
     * @throws HttpStatusException 400 if the root has no such label
     */
    static String of(IpfsPath path, boolean isHttps) {
        Cid cid = path.namespace() == IpfsPath.Namespace.IPNS
                ? key(path.rootText())
                : path.root().toV1();
        if (cid != null) {
            String label = cid.codec() == Cid.LIBP2P_KEY ? cid.toString('k') : cid.toString();
            return fitting(label.length() > MAX_LABEL_CHARS ? cid.toString('k') : label, "CID");
        }
        String domain = domain(path.rootText());
        String label = domain.replace("-", "--").replace('.', '-');
        return label.length() > MAX_LABEL_CHARS && !isHttps ? domain : fitting(label, "inlined DNSLink");
    }

    private static String fitting(String label, String what) {
        if (label.length() > MAX_LABEL_CHARS) {
            throw new HttpStatusException(
                    400, what + " incompatible with DNS label length limit of " + MAX_LABEL_CHARS + ": " + label);
        }
        return label;
    }

    /** An IPNS key as a CID, whatever codec it was written with; null for other text. */
    static @Nullable Cid key(String name) {
        if (name.indexOf('.') >= 0 || name.indexOf('-') >= 0) {
            return null;
        }
        try {
            return Cid.v1(Cid.LIBP2P_KEY, Cid.parse(name).multihash());
        } catch (IllegalArgumentException notACid) {
            return IpnsNames.parse(name).map(PeerId::toCid).orElse(null);
        }
    }

    /**
     * The domain that a name stands for: itself, or what it is the inlined form of.
     *
     * @throws HttpStatusException 400 if it cannot be a domain
     */
    static String domain(String name) {
        String lower = name.toLowerCase(Locale.ROOT);
        String domain = lower.indexOf('.') >= 0
                ? lower.substring(0, lower.length() - (lower.endsWith(".") ? 1 : 0))
                : Stream.of(lower.split("--", -1))
                        .map(part -> part.replace('-', '.'))
                        .collect(Collectors.joining("-"));
        if (!DOMAIN.matcher(domain).matches() || domain.contains("..") || domain.indexOf('.') < 0) {
            throw new HttpStatusException(400, "\"" + name + "\" is neither an IPNS key nor a domain");
        }
        return domain;
    }
}
