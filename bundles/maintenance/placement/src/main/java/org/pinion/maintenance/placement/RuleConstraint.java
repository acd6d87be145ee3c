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
package org.pinion.maintenance.placement;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.placement.PlacementConstraint;

/** Judges peers by one set of rules, each peer once. Not thread-safe. */
final class RuleConstraint implements PlacementConstraint {
    private final Rules rules;
    private final @Nullable String fault;
    private final PeerTags directory;
    private final Map<PeerId, Verdict> verdicts = new HashMap<>();

    /** @param fault why the stored rules cannot be read; null if they can */
    RuleConstraint(Rules rules, @Nullable String fault, PeerTags directory) {
        this.rules = rules;
        this.fault = fault;
        this.directory = directory;
    }

    Rules rules() {
        return rules;
    }

    @Nullable
    String fault() {
        return fault;
    }

    @Override
    public Verdict verdict(PeerId peer) {
        return verdicts.computeIfAbsent(peer, this::judge);
    }

    private Verdict judge(PeerId peer) {
        if (fault != null) {
            return new Verdict("cannot be checked against invalid placement rules", false, "");
        }
        Map<String, String> tags = directory.of(peer).orElse(null);
        String value = tags == null || rules.spread().isEmpty() ? null : tags.get(rules.spread());
        String group = value == null ? "" : rules.spread() + "=" + value;
        String undecided = null;
        for (Rules.Term term : rules.exclude()) {
            if (!isDecidable(term, peer, tags)) {
                undecided = unknown(term);
            } else if (matches(term, peer, tags)) {
                return new Verdict("is excluded by " + (term.isPeer() ? "name or ID" : "its tag " + term), true, group);
            }
        }
        for (String key :
                rules.require().stream().map(Rules.Term::key).distinct().toList()) {
            List<Rules.Term> choices = rules.require().stream()
                    .filter(term -> term.key().equals(key))
                    .toList();
            if (choices.stream().anyMatch(term -> matches(term, peer, tags))) {
                continue;
            }
            if (choices.stream().allMatch(term -> isDecidable(term, peer, tags))) {
                return new Verdict(mismatch(choices, tags == null ? null : tags.get(key)), true, group);
            }
            undecided = unknown(choices.get(0));
        }
        return new Verdict(undecided, false, group);
    }

    private boolean matches(Rules.Term term, PeerId peer, @Nullable Map<String, String> tags) {
        if (!term.isPeer()) {
            return tags != null && term.value().equals(tags.get(term.key()));
        }
        // A peer chooses its own name, so a name never matches a term that is an ID.
        return term.value().equals(isId(term) ? peer.toString() : directory.name(peer));
    }

    private boolean isDecidable(Rules.Term term, PeerId peer, @Nullable Map<String, String> tags) {
        return term.isPeer() ? isId(term) || !directory.name(peer).equals(peer.toString()) : tags != null;
    }

    private static boolean isId(Rules.Term term) {
        String text = term.value();
        return text.length() >= 46 && (text.startsWith("Qm") || text.startsWith("1"));
    }

    private static String unknown(Rules.Term term) {
        return "has reported no " + (term.isPeer() ? "name" : "tags") + " to check against the placement rules";
    }

    private static String mismatch(List<Rules.Term> choices, @Nullable String actual) {
        Rules.Term first = choices.get(0);
        if (first.isPeer()) {
            return "is not among the required peers";
        }
        String wanted = first.key() + "="
                + choices.stream().limit(5).map(Rules.Term::value).collect(Collectors.joining(" or "))
                + (choices.size() > 5 ? " or ..." : "");
        return actual == null
                ? "lacks the required tag " + wanted
                : "has " + first.key() + "=" + actual + " instead of the required " + wanted;
    }
}
