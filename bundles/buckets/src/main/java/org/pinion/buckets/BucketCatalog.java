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
package org.pinion.buckets;

import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.pinion.buckets.api.Bucket;
import org.pinion.buckets.api.BucketException;
import org.pinion.buckets.api.Buckets;
import org.pinion.buckets.api.CorsRule;
import org.pinion.buckets.api.OpenBucket;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.buckets.api.ReadableBucket;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.claim.ClaimEnd;

/** Finds and creates buckets for callers. */
record BucketCatalog(BucketsModule module) implements Buckets {
    static final int MAX_ROWS = 100_000;

    private static final Pattern NAME =
            Pattern.compile("(?!.*(\\.\\.|\\.-|-\\.))(?!(\\d+\\.){3}\\d+$)[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]");
    private static final int MAX_BUCKETS_OF_USER = 1000;

    @Override
    public List<Bucket> list(Caller caller) {
        return views(caller).stream().map(view -> view.row().bucket()).toList();
    }

    /** The buckets of a caller, sorted by name. */
    List<BucketSession.View> views(Caller caller) {
        BucketReader reader = barrier(caller);
        return reader
                .buckets()
                .scan("")
                .filter(row -> mayUse(caller, row.bucket()) && reader.exists(row))
                .take(MAX_ROWS)
                .stream()
                .sorted(Comparator.comparing(row -> row.bucket().name()))
                .map(row -> new BucketSession.View(reader, row))
                .toList();
    }

    /** The one barrier of a request. It may bring the revocation of a credential that was valid when the request arrived. */
    private BucketReader barrier(Caller caller) {
        return behind(module.tables().commits().barrier(), caller);
    }

    private BucketReader behind(RecordReader reader, Caller caller) {
        CredentialTerms.recheck(caller, reader, module.executors().clock().instant());
        return module.tables().through(reader);
    }

    static boolean mayUse(Caller caller, Bucket bucket) {
        return isListed(caller, bucket.name())
                && caller.kind() != Caller.Kind.ANONYMOUS
                && (caller.role().includes(Role.MANAGE) || bucket.user().equals(userOf(caller)));
    }

    private static boolean isListed(Caller caller, String name) {
        return !KeyScope.of(caller, name).isEmpty();
    }

    private static void requireListed(Caller caller, String name) {
        if (caller.kind() == Caller.Kind.ANONYMOUS) {
            throw AnonymousBucket.denied();
        }
        if (!isListed(caller, name)) {
            throw denied(name);
        }
    }

    /** Users can undo only their own deletions. */
    static ClaimEnd.Reason reasonOfDeletion(Caller caller, String userOfBucket) {
        return userOf(caller).equals(userOfBucket) ? ClaimEnd.Reason.DELETED : ClaimEnd.Reason.REMOVED;
    }

    /** An operator's name is that of a password, and may equal a user's. */
    static String userOf(Caller caller) {
        return caller.kind() == Caller.Kind.USER ? caller.user() : "";
    }

    static void require(Caller caller, Role role, String act) {
        if (caller.kind() == Caller.Kind.ANONYMOUS || !caller.role().includes(role)) {
            throw new BucketException(
                    BucketException.Reason.ACCESS_DENIED,
                    act + " needs the role " + role.text() + ", and this credential has "
                            + caller.role().text());
        }
    }

    @Override
    public Bucket create(Caller caller, String name) {
        require(caller, Role.ADD, "creating a bucket");
        if (!NAME.matcher(name).matches()) {
            throw new BucketException(
                    BucketException.Reason.INVALID_BUCKET_NAME,
                    "\"" + name
                            + "\" is not a bucket's name, which is a DNS name of 3 to 63 lower-case letters, digits, dots and dashes");
        }
        requireListed(caller, name);
        String user = userOf(caller);
        BucketReader reader = barrier(caller);
        BucketRow row = choose(reader, caller, name).orElse(null);
        if (row == null) {
            return add(reader, user, name).bucket();
        }
        if (!row.bucket().user().equals(user)) {
            throw new BucketException(
                    BucketException.Reason.BUCKET_ALREADY_EXISTS,
                    "another user has the bucket " + name + "; choose another name");
        }
        // The earlier creation may have failed to reach a majority.
        module.tables().replicate();
        return row.bucket();
    }

    static void requireRoom(BucketUsage usage, String user) {
        if (usage.bucketsOf(user) >= MAX_BUCKETS_OF_USER) {
            throw new BucketException(
                    BucketException.Reason.TOO_MANY_BUCKETS,
                    "a user may have " + MAX_BUCKETS_OF_USER + " buckets; delete one, or use prefixes");
        }
    }

    private BucketRow add(BucketReader reader, String user, String name) {
        requireRoom(module.usage(), user);
        BucketRow row = new BucketRow(
                new Bucket(
                        name,
                        user,
                        module.executors().clock().instant(),
                        module.copies().minimum(),
                        DefaultCopies.MAXIMUM,
                        List.of()),
                false);
        module.settings().reset(reader, row);
        return row;
    }

    /** If two users have created a name at once, each keeps their own bucket, and the others get the older one. */
    private Optional<BucketRow> choose(BucketReader reader, Caller caller, String name) {
        return NAME.matcher(name).matches()
                ? reader.buckets().scan(name + "/").filter(reader::exists).take(MAX_ROWS).stream()
                        .min(Comparator.<BucketRow, Boolean>comparing(
                                        row -> !row.bucket().user().equals(userOf(caller)))
                                .thenComparing(row -> row.bucket().created()))
                : Optional.empty();
    }

    @Override
    public ReadableBucket openPublic(String name) {
        BucketReader reader = module.tables().barrier();
        BucketRow row = choose(reader, Caller.ANONYMOUS, name).orElseThrow(AnonymousBucket::denied);
        List<PublicGrant> grants = module.access().grants(reader, row);
        if (grants.isEmpty()) {
            throw AnonymousBucket.denied();
        }
        return new AnonymousBucket(reader, row, grants);
    }

    @Override
    public BucketSession open(Caller caller, String name) {
        requireListed(caller, name);
        return new BucketSession(module, caller, view(barrier(caller), caller, name), null);
    }

    @Override
    public OpenBucket openForUpload(Caller caller, String name) {
        requireListed(caller, name);
        Supplier<RecordReader> barrier = module.tables().commits().beginBarrier();
        Supplier<BucketSession.View> confirmed = () -> view(behind(barrier.get(), caller), caller, name);
        BucketReader local = module.tables().local();
        return choose(local, caller, name)
                .filter(row -> mayUse(caller, row.bucket()))
                .map(row -> new BucketSession(module, caller, new BucketSession.View(local, row), confirmed))
                .orElseGet(() -> new BucketSession(module, caller, confirmed.get(), null));
    }

    private BucketSession.View view(BucketReader reader, Caller caller, String name) {
        BucketRow row = choose(reader, caller, name)
                .orElseThrow(
                        () -> new BucketException(BucketException.Reason.NO_SUCH_BUCKET, "there is no bucket " + name));
        if (!mayUse(caller, row.bucket())) {
            throw denied(name);
        }
        return new BucketSession.View(reader, row);
    }

    private static BucketException denied(String name) {
        return new BucketException(
                BucketException.Reason.ACCESS_DENIED, "this credential may not use the bucket " + name);
    }

    @Override
    public List<CorsRule> corsRules(String name) {
        return choose(module.tables().local(), Caller.ANONYMOUS, name)
                .map(row -> row.bucket().cors())
                .orElse(List.of());
    }
}
