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
package org.pinion.api.s3;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.buckets.api.PublicGrant;
import org.pinion.json.document.DocumentField;
import org.pinion.json.document.Documents;

/** Translates between public grants and the bucket policies that say nothing but that anybody may read or list a prefix. Pure. */
final class BucketPolicy {
    private static final String ARN = "arn:aws:s3:::";
    private static final String READ = "s3:GetObject";
    private static final String LIST = "s3:ListBucket";
    private static final String LOCATION = "s3:GetBucketLocation";
    private static final String PREFIX = "s3:prefix";

    private final String bucket;
    private final Set<String> readable = new TreeSet<>();
    private final Set<String> listable = new TreeSet<>();

    private BucketPolicy(String bucket) {
        this.bucket = bucket;
    }

    /** The grants of a policy, sorted by prefix. A policy that says anything else is refused whole. */
    static List<PublicGrant> parse(byte[] json, String bucket) {
        Map<String, Object> policy;
        try {
            policy = Documents.fields(json);
        } catch (IllegalArgumentException e) {
            throw malformed("the policy is not a JSON object");
        }
        allowOnly(policy, Set.of("Version", "Id", "Statement"));
        if (!policy.containsKey("Statement")) {
            throw malformed("the policy has no Statement");
        }
        BucketPolicy parsed = new BucketPolicy(bucket);
        asList(policy.get("Statement")).forEach(statement -> parsed.add(asMap(statement)));
        return Stream.concat(parsed.readable.stream(), parsed.listable.stream())
                .distinct()
                .sorted()
                .map(prefix -> new PublicGrant(
                        prefix,
                        parsed.readable.contains(prefix),
                        parsed.listable.contains(prefix),
                        PublicGrant.Origin.POLICY))
                .toList();
    }

    private void add(Map<?, ?> statement) {
        allowOnly(statement, Set.of("Sid", "Effect", "Principal", "Action", "Resource", "Condition"));
        Object principal = statement.get("Principal");
        if (principal instanceof Map<?, ?> kinds && kinds.size() == 1) {
            principal = kinds.get("AWS");
        }
        if (!"Allow".equals(statement.get("Effect")) || !asList(principal).equals(List.of("*"))) {
            throw unsupported("a statement that does not allow something to the principal *");
        }
        List<?> actions = asList(statement.get("Action"));
        List<?> resources = asList(statement.get("Resource"));
        if (actions.isEmpty() || resources.isEmpty()) {
            throw malformed("a statement needs an Action and a Resource");
        }
        for (Object action : actions) {
            boolean applies = false;
            for (Object resource : resources) {
                applies |= add(String.valueOf(action), String.valueOf(resource), statement.get("Condition"));
            }
            // The policy replaces the earlier one, so it would close everything without saying so.
            if (!applies) {
                throw malformed("the action " + action + " applies to no resource of its statement; " + READ + " needs "
                        + ARN + bucket + "/*, and " + LIST + " needs " + ARN + bucket);
            }
        }
    }

    /** Returns false if the action is not one for that sort of resource. */
    private boolean add(String action, String resource, @Nullable Object condition) {
        boolean isBucket = resource.equals(ARN + bucket);
        if (!isBucket && !resource.startsWith(ARN + bucket + "/")) {
            throw malformed("the resource " + resource + " is not in the bucket " + bucket);
        }
        if (action.equalsIgnoreCase(LIST)) {
            List<String> prefixes = prefixesOf(condition);
            if (isBucket) {
                listable.addAll(prefixes);
            }
            return isBucket;
        } else if (condition != null) {
            throw unsupported("a condition for " + action);
        } else if (action.equalsIgnoreCase(READ)) {
            if (!isBucket) {
                readable.add(prefixOf(resource.substring((ARN + bucket + "/").length())));
            }
            return !isBucket;
        } else if (!action.equalsIgnoreCase(LOCATION) && !action.equalsIgnoreCase("s3:GetObjectVersion")) {
            throw unsupported("the action " + action);
        }
        return true;
    }

    private static List<String> prefixesOf(@Nullable Object condition) {
        if (condition == null) {
            return List.of("");
        }
        Map<?, ?> operators = asMap(condition);
        boolean isPattern = operators.containsKey("StringLike");
        if (operators.size() != 1
                || !(operators.get(isPattern ? "StringLike" : "StringEquals") instanceof Map<?, ?> test)
                || !test.keySet().equals(Set.of(PREFIX))) {
            throw unsupported("a condition other than one on " + PREFIX);
        }
        return asList(test.get(PREFIX)).stream()
                .map(String::valueOf)
                .map(value -> prefixOf(isPattern && value.endsWith("*") ? value : value + "*"))
                .toList();
    }

    private static String prefixOf(String pattern) {
        if (!pattern.endsWith("*")
                || pattern.indexOf('*') < pattern.length() - 1
                || pattern.contains("?")
                || pattern.contains("${")) {
            throw unsupported("the pattern " + pattern + ", which is not a prefix followed by *,");
        }
        return pattern.substring(0, pattern.length() - 1);
    }

    private static void allowOnly(Map<?, ?> object, Set<String> names) {
        for (Object name : object.keySet()) {
            if (!names.contains(String.valueOf(name))) {
                throw unsupported("the element " + name);
            }
        }
    }

    private static List<?> asList(@Nullable Object value) {
        return value instanceof List<?> list ? list : value == null ? List.of() : List.of(value);
    }

    private static Map<?, ?> asMap(@Nullable Object value) {
        if (value instanceof Map<?, ?> map) {
            return map;
        }
        throw malformed("a statement and a condition must be JSON objects");
    }

    private static S3Exception malformed(String message) {
        return new S3Exception(400, "MalformedPolicy", message);
    }

    private static S3Exception unsupported(String what) {
        return new S3Exception(
                501,
                "NotImplemented",
                what
                        + " is not implemented in a policy, which can only let anybody read or list a prefix; use access keys for the rest");
    }

    /** A policy in the form that {@code mc anonymous} writes and recognizes. */
    static byte[] describe(List<PublicGrant> grants, String bucket) {
        List<Statement> statements = new ArrayList<>();
        statements.add(Statement.of(LOCATION, bucket, null));
        for (PublicGrant grant : grants) {
            if (grant.allowsListing()) {
                statements.add(Statement.of(
                        LIST,
                        bucket,
                        grant.prefix().isEmpty()
                                ? null
                                : Map.of("StringEquals", Map.of(PREFIX, List.of(grant.prefix())))));
            }
            if (grant.allowsReading()) {
                statements.add(Statement.of(READ, bucket + "/" + grant.prefix() + "*", null));
            }
        }
        return Documents.toJson(new Policy("2012-10-17", statements));
    }

    record Policy(
            @DocumentField(name = "Version") String version,
            @DocumentField(name = "Statement") List<Statement> statements) {}

    record Statement(
            @DocumentField(name = "Effect") String effect,
            @DocumentField(name = "Principal") Map<String, List<String>> principal,
            @DocumentField(name = "Action") List<String> actions,
            @DocumentField(name = "Resource") List<String> resources,

            @DocumentField(name = "Condition", optional = true) @Nullable
            Map<String, Map<String, List<String>>> condition) {
        static Statement of(
                String action, String resource, @Nullable Map<String, Map<String, List<String>>> condition) {
            return new Statement(
                    "Allow", Map.of("AWS", List.of("*")), List.of(action), List.of(ARN + resource), condition);
        }
    }
}
