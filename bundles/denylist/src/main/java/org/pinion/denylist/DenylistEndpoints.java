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
package org.pinion.denylist;

import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.pinion.common.site.UrlText;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.denylist.DenylistCheck;
import org.pinion.json.model.denylist.DenylistRule;
import org.pinion.json.model.denylist.DenylistStatus;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.part.Part;

/** The endpoints under {@code /denylist}, which are the commands {@code denylist ...}. All are for administrators. */
final class DenylistEndpoints {
    private static final int MAX_RULE_CHARS = 2048;
    private static final int MAX_REASON_CHARS = 256;

    private final LiveRules rules;
    private final ClusterRules cluster;
    private final Part<ContentResolver> resolver;
    private final InstantSource clock;

    DenylistEndpoints(LiveRules rules, ClusterRules cluster, Part<ContentResolver> resolver, InstantSource clock) {
        this.resolver = resolver;
        this.rules = rules;
        this.cluster = cluster;
        this.clock = clock;
    }

    List<Endpoint> all() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<DenylistEndpoints>> declarations() {
        Parameter given = Parameter.query(
                        "rule",
                        ApiSchema.arrayOf(ApiSchema.REFERENCE),
                        "A CID, a URL, the name of a pin or a site, or a rule such as /ipfs/CID/path, /ipfs/CID/path*, /ipns/NAME or //HASH")
                .asRequired();
        Supplier<Payload> message = Documents.json(CommandResult.class);
        return List.of(
                Endpoint.post("BlockAdd", "/denylist", "Blocks content on all peers, without unpinning or deleting it")
                        .tag("denylist")
                        .parameters(
                                given, Parameter.query("reason", ApiSchema.STRING, "A note that is kept with the rule"))
                        .response(message)
                        .command(EndpointCommand.of("denylist add", "rule")
                                .describedAs("""
                                        The name of a site stands for the CID of its live version. A rule for a CID blocks every path \
                                        through it, but the blocks below it can still be requested by their own CIDs. A rule for a path or \
                                        an /ipns/ name does not block the CID that it leads to, and does not stop bitswap.
                                        Blocked content gets no new replica when a holder is lost. Followers do not receive these rules.
                                        """)
                                .example("{} --reason phishing /ipns/bad.example.org", "blocks a site")
                                .shownAs("{message}"))
                        .jsonOf(DenylistEndpoints::add),
                Endpoint.delete("BlockRemove", "/denylist", "Removes rules of the cluster")
                        .tag("denylist")
                        .parameters(given)
                        .response(message)
                        .command(EndpointCommand.of("denylist rm", "rule")
                                .example("{} /ipns/bad.example.org", "unblocks a site")
                                .shownAs("{message}"))
                        .jsonOf(DenylistEndpoints::remove),
                Endpoint.get("BlockList", "/denylist", "Lists the rules of the cluster")
                        .tag("denylist")
                        .response(Documents.lines(DenylistRule.class))
                        .command(EndpointCommand.of("denylist ls")
                                .example("{}", "shows what is blocked, and why")
                                .column("RULE", "rule")
                                .column("ADDED", "added")
                                .column("REASON", "reason"))
                        .jsonOf((self, call) -> self.cluster.list()),
                Endpoint.get(
                                "BlockCheck",
                                "/denylist/check",
                                "Shows which rule applies to a CID or a path on this peer")
                        .tag("denylist")
                        .parameters(Parameter.query(
                                        "path",
                                        ApiSchema.REFERENCE,
                                        "A CID, a path, a URL, or the name of a pin or a site")
                                .asRequired())
                        .response(Documents.json(DenylistCheck.class))
                        .command(EndpointCommand.of("denylist check", "path")
                                .example("{} /ipns/bad.example.org", "shows whether a site is blocked")
                                .shownAs("{message}"))
                        .jsonOf(DenylistEndpoints::check),
                Endpoint.get("BlockStatus", "/denylist/status", "Lists this peer's denylists with their mistakes")
                        .tag("denylist")
                        .response(Documents.lines(DenylistStatus.class))
                        .command(EndpointCommand.of("denylist status")
                                .example("{}", "shows whether every list was loaded")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.status()));
    }

    private CommandResult add(EndpointCall call) {
        String reason = call.text("reason");
        if (reason.length() > MAX_REASON_CHARS) {
            throw bad("the reason has " + reason.length() + " characters, and the limit is " + MAX_REASON_CHARS);
        }
        Map<String, DenyRule> given = parse(call);
        int present = rules.denylist().lists().stream()
                .filter(list -> list.source().equals(ClusterRules.SOURCE))
                .mapToInt(list -> list.rules().size())
                .sum();
        if (present + given.size() > ClusterRules.MAX_RULES) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the cluster can have " + ClusterRules.MAX_RULES
                            + " rules; put long lists into a file on each peer");
        }
        String now = clock.instant().truncatedTo(ChronoUnit.SECONDS).toString();
        return write(given, "blocked ", (text, rule) -> cluster.add(rule, new DenylistRule(text, now, reason)));
    }

    private CommandResult remove(EndpointCall call) {
        Map<String, DenyRule> given = parse(call);
        given.forEach((text, rule) -> {
            if (!cluster.contains(rule)) {
                throw new ClusterException(
                        ErrorCode.NOT_FOUND,
                        "the cluster has no rule " + text
                                + "; \"denylist ls\" lists its rules, and \"denylist check\" finds those in files");
            }
        });
        return write(given, "removed the rule ", (text, rule) -> cluster.remove(rule));
    }

    /** Returns when the change is durable and applies on this peer. */
    private CommandResult write(Map<String, DenyRule> given, String done, BiConsumer<String, DenyRule> change) {
        given.forEach(change);
        rules.reload();
        return new CommandResult(done + String.join("\n" + done, given.keySet()));
    }

    /** Checks all rules before any is written. */
    private Map<String, DenyRule> parse(EndpointCall call) {
        Map<String, DenyRule> parsed = new LinkedHashMap<>();
        for (String given : call.texts("rule")) {
            if (given.length() > MAX_RULE_CHARS) {
                throw bad("a rule has " + given.length() + " characters, and the limit is " + MAX_RULE_CHARS);
            }
            if (given.startsWith("!")) {
                throw bad("the cluster's rules cannot have exceptions, such as " + given + "; block narrower paths");
            }
            try {
                String text = asRule(given.strip(), call);
                if (text.chars().anyMatch(Character::isISOControl)) {
                    throw new IllegalArgumentException("it has a control character");
                }
                DenyRule rule = DenyRule.parse(text);
                if (rule.hash() == null && rule.root().equals(RuleRoot.ANY)) {
                    throw new IllegalArgumentException("a rule must begin with /ipfs/, /ipns/ or //");
                }
                parsed.put(text, rule);
            } catch (IllegalArgumentException e) {
                throw bad("\"" + given + "\" is not a valid rule: " + e.getMessage());
            }
        }
        call.exchange().auditTarget(String.join(" ", parsed.keySet()));
        return parsed;
    }

    /** A text that begins with a slash or a CID has the syntax of a rule already, in which paths are percent-encoded. */
    private String asRule(String given, EndpointCall call) {
        if (given.startsWith("/")
                || ContentReferences.parseExplicit(given.split("/", 2)[0]).isPresent()) {
            return (given.startsWith("/") ? given : "/ipfs/" + given).replace(" ", "%20");
        }
        IpfsPath path = resolve(given, call);
        String rule = path.namespace().prefix()
                + path.rootText()
                + UrlText.path(path.names()).replace("*", "%2A");
        return given.endsWith("*") ? rule.replaceFirst("%2A$", "*") : rule;
    }

    /** Only names need the resolver, so a CID can be blocked while its bundle is stopped. */
    private IpfsPath resolve(String reference, EndpointCall call) {
        return ContentReferences.parseExplicit(reference)
                .orElseGet(() -> resolver.get()
                        .resolve(reference, call.exchange().caller())
                        .path());
    }

    private DenylistCheck check(EndpointCall call) {
        IpfsPath path = resolve(call.text("path").strip(), call);
        RuleSet.Match match = rules.reload().match(path);
        if (match == null) {
            return new DenylistCheck(false, path + " matches no rule");
        }
        String by = match.source().equals(ClusterRules.SOURCE)
                ? "a rule of the cluster"
                : match.source() + ":" + match.line();
        return new DenylistCheck(match.blocks(), path + (match.blocks() ? " is blocked by " : " is allowed by ") + by);
    }

    private List<DenylistStatus> status() {
        List<DenylistStatus> all = new ArrayList<>();
        for (RuleList list : rules.reload().lists()) {
            int size = list.rules().size();
            StringBuilder text = new StringBuilder(list.source() + ": " + size + (size == 1 ? " rule" : " rules"));
            list.faults().forEach(fault -> text.append("\n  ").append(fault));
            if (list.faultCount() > list.faults().size()) {
                text.append("\n  and ")
                        .append(list.faultCount() - list.faults().size())
                        .append(" more");
            }
            all.add(new DenylistStatus(list.source(), size, list.faultCount(), text.toString()));
        }
        return all;
    }

    private static ClusterException bad(String message) {
        return new ClusterException(ErrorCode.BAD_REQUEST, message);
    }
}
