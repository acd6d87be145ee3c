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
package org.pinion.api.content;

import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.RequestDeadline;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.PathResolver;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.names.ObjectNames;

/** Resolves references with the cluster's names, and follows their paths through the blocks of any peer. */
final class ReferenceResolver implements ContentResolver {
    private final BlockDownloads downloads;
    private final ContentServices services;

    ReferenceResolver(BlockDownloads downloads) {
        this.downloads = downloads;
        this.services = downloads.services();
    }

    @Override
    public Resolved resolve(String reference, Caller caller) {
        ObjectReference inBucket = inBucket(reference, caller).orElse(null);
        Resolved object = inBucket == null ? null : inBucket.object().orElse(null);
        if (inBucket != null && object != null) {
            return inBucket.isExplicit() ? object : choose(reference, inBucket, object);
        }
        try {
            return services.contentNames().resolve(reference, caller);
        } catch (ClusterException e) {
            if (e.code() == ErrorCode.NOT_FOUND && inBucket != null) {
                throw inBucket.notFound();
            }
            if (e.code() == ErrorCode.NOT_FOUND && reference.startsWith(ObjectNames.SCHEME)) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the names of objects need the feature pinion-buckets, which is not running on this peer",
                        e);
            }
            throw e;
        }
    }

    /** The bucket or the folder of objects that a reference stands for; empty if it is anything else. */
    Optional<ObjectReference> folder(String reference, Caller caller) {
        Optional<ObjectReference> folder =
                inBucket(reference, caller).filter(found -> found.object().isEmpty() && found.isFolder());
        folder.filter(found -> !found.isExplicit())
                .ifPresent(found -> rival(reference, found).ifPresent(rival -> {
                    throw ambiguous(reference, found, rival.resolved());
                }));
        return folder;
    }

    /** A bucket cannot hide a CID or a URL. */
    private Optional<ObjectReference> inBucket(String reference, Caller caller) {
        ObjectNames objects = services.objects().now();
        return objects == null || ContentNames.explicit(reference).isPresent()
                ? Optional.empty()
                : ObjectReference.parse(reference, caller, objects);
    }

    /** With equal content there is nothing to choose, and the name keeps standing for the pin. */
    private Resolved choose(String reference, ObjectReference inBucket, Resolved object) {
        Rival rival = rival(reference, inBucket).orElse(null);
        if (rival != null && !Objects.equals(object.path().root(), rival.cid())) {
            throw ambiguous(reference, inBucket, rival.resolved());
        }
        return rival == null ? object : rival.resolved();
    }

    /**
     * What a name in a bucket means among the pins and sites.
     *
     * @param cid null if its path cannot be followed now, and may therefore exist
     */
    private record Rival(Resolved resolved, @Nullable Cid cid) {}

    private Optional<Rival> rival(String reference, ObjectReference inBucket) {
        Resolved named;
        try {
            named = services.contentNames().byName(reference, inBucket.caller()).orElse(null);
        } catch (ClusterException e) {
            throw e.code() == ErrorCode.BAD_REQUEST
                    ? new ClusterException(
                            e.code(), e.getMessage() + "; for the bucket, give " + typed(inBucket.url()), e)
                    : e;
        }
        if (named == null) {
            return Optional.empty();
        }
        try {
            return Optional.of(new Rival(named, cidAt(named.path(), inBucket.caller())));
        } catch (ClusterException e) {
            return e.code() == ErrorCode.NOT_FOUND ? Optional.empty() : Optional.of(new Rival(named, null));
        }
    }

    private static ClusterException ambiguous(String reference, ObjectReference inBucket, Resolved named) {
        return new ClusterException(
                ErrorCode.BAD_REQUEST,
                ContentReferences.quote(reference) + " is ambiguous; give " + typed(inBucket.url())
                        + " for the bucket, or " + typed(named.path().toString()) + " for the pin or site "
                        + ContentReferences.quote(named.name()));
    }

    /** A text as one word of a POSIX shell. */
    private static String typed(String text) {
        return text.matches("[\\w@%+=:,./-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    @Override
    public Cid cid(String reference, Caller caller) {
        return cidAt(resolve(reference, caller).path(), caller);
    }

    private Cid cidAt(IpfsPath path, Caller caller) {
        return path.bareCid().orElseGet(() -> follow(path, caller));
    }

    private Cid follow(IpfsPath given, Caller caller) {
        Duration timeout = ContentRead.DEFAULT_BLOCK_TIMEOUT;
        Reservation memory = downloads.reserveLookup(caller);
        downloads.enter();
        try (memory;
                BlockFetcher blocks = new BlockFetcher(
                        new ClusterBlocks(downloads, timeout, BlockLocation.Node.NETWORK),
                        RequestDeadline.perBlock(timeout, services.executors()))) {
            IpfsPath path = services.allowedPath(given, () -> RequestDeadline.unlimited(services.executors()));
            if (!path.names().isEmpty()) {
                services.reads().require(caller, path.root());
            }
            return new PathResolver(blocks::getWithoutChildren).resolveLink(path);
        } catch (IOException | RuntimeException failure) {
            throw ContentRead.translate(failure);
        } finally {
            downloads.leave();
        }
    }
}
