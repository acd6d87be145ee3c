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
package org.pinion.toolkit.guard;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.toolkit.internal.ReadRights;

/**
 * The one check of who may read content, for every door that takes a CID from a caller. A door checks the CID at which a read
 * begins, because nobody gets a claim on content without being able to read all of it. Any thread; methods block, and fail with
 * {@code UNAVAILABLE} while a service that decides is absent.
 *
 * @spec bundles/claims/README.md "Who may read"
 */
public final class ReadGuard {
    /** No credential has this attribute. */
    private static final String EXEMPT = "pinion.reads-all";

    private final Part<LocalPrivacy> privacy;
    private final Part<ReadRights> rights;
    private final Part<ContentResolver> resolver;

    /** Works until the parts are closed. */
    public ReadGuard(Parts parts) {
        privacy = parts.of(LocalPrivacy.class);
        rights = parts.of(ReadRights.class);
        resolver = parts.of(ContentResolver.class);
    }

    /** A user who may read everything, whatever their role, for a door that has allowed its request by other means. Never blocks. */
    public static Caller exempt(String user, Role role, String credential) {
        return new Caller(Caller.Kind.USER, user, role, credential, Map.of(EXEMPT, "true"));
    }

    /** Whether the cluster is not public, and the caller's role is below {@code manage}. */
    public boolean restricts(Caller caller) {
        return !caller.role().includes(Role.MANAGE)
                && !caller.attributes().containsKey(EXEMPT)
                && !privacy.get().ofContent().isPublic();
    }

    /** Whether the caller may read a block and everything below it. */
    public boolean mayRead(Caller caller, Cid block) {
        return !restricts(caller) || rights.get().mayRead(caller, block);
    }

    /** Throws {@code NOT_FOUND} unless {@link #mayRead}, with one message for the content of others and for absent content. */
    public void require(Caller caller, Cid block) {
        if (!mayRead(caller, block)) {
            throw notFound(block);
        }
    }

    /**
     * Checks a pin by CID. With a swarm key the content may come from the caller's own IPFS node, which no member can tell
     * beforehand, so such a pin is accepted.
     *
     * @return false if the pin must not let the caller read the content
     * @throws ClusterException as {@link #require} does, in a private cluster
     */
    public boolean checkPin(Caller caller, Cid root) {
        boolean mayRead = mayRead(caller, root);
        if (!mayRead && privacy.get().ofContent().isPrivate()) {
            throw notFound(root);
        }
        return mayRead;
    }

    /** As {@link ReadRights#unreadable}; empty for a caller who is not restricted. */
    public Set<Cid> unreadable(Caller caller, Collection<Cid> blocks) {
        return blocks.isEmpty() || !restricts(caller) ? Set.of() : rights.get().unreadable(caller, blocks);
    }

    /**
     * The CID at the end of a path for a restricted caller, whose path must not reveal what is in the folders of others.
     *
     * @return empty for any other caller, whose path the IPFS node may follow
     */
    public Optional<Cid> follow(Caller caller, IpfsPath path) {
        return restricts(caller) ? Optional.of(resolver.get().cid(path.toString(), caller)) : Optional.empty();
    }

    private static ClusterException notFound(Cid block) {
        return new ClusterException(
                ErrorCode.NOT_FOUND,
                block + " was not found in your own or the published content; add it, or ask its owner for a link");
    }
}
