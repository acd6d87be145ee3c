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
package org.pinion.lists;

import java.time.InstantSource;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.lists.Finding.Role;

/** Decides for the findings of every format whether they are used, skipped or left out, and passes them on as items. Not thread-safe. */
final class ItemSelector {
    private static final int MAX_FIELDS = 20;
    private static final int MAX_FIELD_CHARS = 200;

    private final ListSelection selection;
    private final InstantSource clock;
    private final Consumer<ListItem> listener;
    private final Set<String> notes = new LinkedHashSet<>();
    private final Map<String, Long> fields = new LinkedHashMap<>();
    private final Set<String> unmatched;
    /** The items of an array share their field, whose keys can be long. */
    private List<String> lastField = List.of();

    private String lastLabel = "";

    ItemSelector(ListSelection selection, InstantSource clock, Consumer<ListItem> listener) {
        this.selection = selection;
        this.clock = clock;
        this.listener = listener;
        unmatched = new LinkedHashSet<>(selection.fields());
    }

    /**
     * Looks at a value that is not a row's own CID. In a field that was chosen by its name, any text has to be a reference.
     *
     * @param heading the meaning of its column or key; null if that is unknown
     * @return null if it is no reference, or if it is an option of the pin
     */
    @Nullable
    Finding extra(long line, List<String> field, ListField.@Nullable Heading heading, String text, ListRecord record) {
        ListedReference reference = null;
        if (isNamed(field) && !text.isBlank()) {
            reference = ListedReference.of(text);
        } else if (heading == null || heading.field() == ListField.CID || heading.field() == ListField.METADATA) {
            reference = ListedReference.find(text);
        }
        return reference == null ? null : new Finding(line, field, reference, record, Role.EXTRA);
    }

    /** Whether a finding only repeats its row's own CID, as a gateway URL beside it does. */
    boolean repeats(Finding other, ListedReference own) {
        return own.covers(other.reference()) && !isNamed(other.field());
    }

    private boolean isNamed(List<String> field) {
        return selection.fields().stream().anyMatch(choice -> matches(choice, field, false));
    }

    void accept(Finding found) {
        boolean isChosen = isChosen(found);
        IpfsPath path = found.reference().path();
        if (!found.field().equals(lastField)) {
            lastField = found.field();
            lastLabel = label(lastField);
        }
        String field = lastLabel;
        if (path != null && (fields.size() < MAX_FIELDS || fields.containsKey(field))) {
            fields.merge(field, 1L, Long::sum);
        }
        if (path != null && found.record().isUnpinned()) {
            listener.accept(new ListItem.Skipped(found.line(), ListItem.SkipReason.UNPINNED));
        } else if (isChosen || (path == null && selection.fields().isEmpty())) {
            listener.accept(found.record().toItem(found.line(), found.reference(), clock.instant(), notes));
        } else if (path != null) {
            listener.accept(
                    selection.fields().isEmpty()
                            ? new ListItem.LeftOut(found.line(), path, field)
                            : new ListItem.Skipped(found.line(), ListItem.SkipReason.NOT_CHOSEN));
        }
    }

    private boolean isChosen(Finding found) {
        Role role = found.role();
        boolean isItem = role == Role.LISTED || (role == Role.UNLABELLED && !selection.cautious());
        boolean isChosen = selection.allFields() || (selection.fields().isEmpty() && isItem);
        for (String choice : selection.fields()) {
            if (matches(choice, found.field(), role != Role.EXTRA)) {
                unmatched.remove(choice);
                isChosen = true;
            }
        }
        return isChosen;
    }

    /** A key can contain dots itself, so the choice is not split at them. */
    private static boolean matches(String choice, List<String> field, boolean orBelow) {
        String rest = choice + ".";
        for (String key : field) {
            if (rest.isEmpty()) {
                return orBelow;
            }
            String step = rest.startsWith(key + ".") ? key + "." : "*.";
            if (!rest.startsWith(step)) {
                return false;
            }
            rest = rest.substring(step.length());
        }
        return rest.isEmpty();
    }

    /** The rows of a map by number count as one field. */
    private static String label(List<String> field) {
        String label = field.size() == 1
                ? field.get(0)
                : field.stream()
                        .map(key -> key.chars().allMatch(Character::isDigit) ? "*" : key)
                        .collect(Collectors.joining("."));
        return label.length() > MAX_FIELD_CHARS ? label.substring(0, MAX_FIELD_CHARS) + "..." : label;
    }

    void invalid(long line, String reason) {
        listener.accept(new ListItem.Invalid(line, reason));
    }

    void note(String note) {
        notes.add(note);
    }

    /** Reports that the list is only a part of an export. */
    void incomplete(long line, String evidence) {
        if (selection.partial()) {
            note(evidence);
        } else {
            listener.accept(new ListItem.Incomplete(line, evidence));
        }
    }

    /** Ends the list. */
    ListReport finish() {
        if (!fields.isEmpty()) {
            String known =
                    fields.keySet().stream().map(ContentReferences::quote).collect(Collectors.joining(", "));
            for (String choice : unmatched) {
                invalid(
                        1,
                        "no CID is in the field " + ContentReferences.quote(choice) + "; the list has CIDs in "
                                + known);
            }
        }
        return new ListReport(List.copyOf(notes), Collections.unmodifiableMap(fields));
    }
}
