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
package org.pinion.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.cli.ctl.BuiltInCommands;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.ContributedCommand;
import org.pinion.client.catalogue.json.ReadableValues;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;

/** Every shipped command, built in or declared with an endpoint, follows the convention in {@code bundles/api/restapi/README.md}. */
class CommandConventionTest {
    private static final Set<String> SINGLE_WORDS = words(
            "add cat commands completion console explain follower-template get id login logout ls overview publish recover share status sync version whoami");

    /** The nouns of IPFS Cluster, and things of which a cluster has one. */
    private static final Set<String> SINGULAR_NOUNS = words(
            "pin health ipfs state audit config denylist gc import placement rebalance remote repair s3 scrub share trash usage");

    private static final Set<String> VERBS =
            words("ls show status add create set rm start stop pause resume import export");

    /** By noun, the acts and reports that no common verb describes. A synonym of a common verb belongs into the Synonyms of ctl. */
    private static final Map<String, String> SPECIAL_VERBS = Map.ofEntries(
            Map.entry("access-keys", "renew"),
            Map.entry("buckets", "snapshot"),
            Map.entry("config", "get unset diff"),
            Map.entry("contexts", "use"),
            Map.entry("denylist", "check"),
            Map.entry("disks", "drain release"),
            Map.entry("failures", "retry"),
            Map.entry("gc", "end-leases"),
            Map.entry("guards", "off"),
            Map.entry("health", "alerts bandwidth cluster components graph metrics raft"),
            Map.entry("import", "kubo pinning-service"),
            Map.entry("ipfs", "gc kept"),
            Map.entry("names", "history rollback import-key export-key rm-key"),
            Map.entry("peers", "invite trust distrust drain retire recover states swap"),
            Map.entry("plugins", "rollback"),
            Map.entry("pin", "update owners adopt"),
            Map.entry("placement", "violations"),
            Map.entry("rebalance", "wait"),
            Map.entry("users", "invite claims"),
            Map.entry("records", "tables"),
            Map.entry("remote", "open close address certificate"),
            Map.entry("s3", "setup"),
            Map.entry("scrub", "copies damage"),
            Map.entry("secrets", "switch recovery rotate-recovery"),
            Map.entry("share", "renew"),
            Map.entry("state", "compact"),
            Map.entry("trash", "restore empty"),
            Map.entry("usage", "total by"),
            Map.entry("versions", "rollback"),
            Map.entry("webhooks", "test enable deliveries secret"));

    /** The peer renders these tables, because notes about the whole list follow them. */
    private static final Set<String> TABLES_IN_MESSAGES = Set.of("jobs ls", "trash ls");

    private static final List<Endpoint> DECLARED = ShippedEndpoints.all().stream()
            .filter(endpoint -> endpoint.command().isPresent())
            .toList();
    static final List<Command<?>> COMMANDS = commands();

    private static Set<String> words(String text) {
        return Set.of(text.split(" ", -1));
    }

    private static List<Command<?>> commands() {
        List<Command<?>> all = new ArrayList<>(BuiltInCommands.all());
        DECLARED.forEach(endpoint ->
                all.add(ContributedCommand.of(endpoint).orElseThrow().toCommand()));
        return all;
    }

    private static EndpointCommand form(Endpoint endpoint) {
        return endpoint.command().orElseThrow();
    }

    @Test
    void aCommandIsANounAndAVerb() {
        assertThat(COMMANDS)
                .extracting(Command::path)
                .filteredOn(path -> !isConventional(path))
                .isEmpty();
        assertThat(List.of("quota ls", "users remove", "failures drop", "jobs"))
                .noneMatch(CommandConventionTest::isConventional);
    }

    private static boolean isConventional(String path) {
        String[] words = path.split(" ", 2);
        if (words.length == 1) {
            return SINGLE_WORDS.contains(path);
        }
        return (words[0].endsWith("s") || SINGULAR_NOUNS.contains(words[0]))
                && (VERBS.contains(words[1])
                        || words(SPECIAL_VERBS.getOrDefault(words[0], "")).contains(words[1]));
    }

    @Test
    void everyCollectionCanBeListed() {
        assertThat(COMMANDS)
                .extracting(Command::path)
                .containsAll(COMMANDS.stream()
                        .map(Command::group)
                        .filter(noun -> !SINGLE_WORDS.contains(noun) && !SINGULAR_NOUNS.contains(noun))
                        .map(noun -> noun + " ls")
                        .toList());
    }

    @Test
    void aCommonVerbSaysWhetherTheCommandChangesSomething() {
        assertThat(DECLARED)
                .filteredOn(endpoint -> form(endpoint)
                        .words()
                        .matches(
                                endpoint.method().equals("GET")
                                        ? ".* (add|create|set|rm|start|stop|pause|resume)"
                                        : ".* (ls|show|status)"))
                .isEmpty();
    }

    @Test
    void everyCommandHasAnExample() {
        assertThat(COMMANDS)
                .filteredOn(command -> command.examples().isEmpty()
                        || command.examples().stream()
                                .anyMatch(example -> !example.line().contains("{}")
                                        || example.remark().isBlank()))
                .extracting(Command::path)
                .isEmpty();
    }

    @Test
    void optionsAreLowerCaseWordsWithHyphensAndHaveADescription() {
        assertThat(COMMANDS.stream()
                        .flatMap(command -> command.options().stream()
                                .filter(option -> !option.name().matches("[a-z][a-z0-9]+(-[a-z0-9]+)*")
                                        || option.description().isBlank())
                                .map(option -> command.path() + " --" + option.name())))
                .isEmpty();
    }

    @Test
    void everySpellingLeadsToOneCommand() {
        assertThat(COMMANDS.stream()
                        .flatMap(command -> Stream.concat(Stream.of(command.path()), command.aliases().stream())))
                .doesNotHaveDuplicates();
    }

    @Test
    void aListIsATableInATerminal() {
        assertThat(DECLARED.stream().map(CommandConventionTest::form))
                .filteredOn(
                        form -> form.words().endsWith(" ls") && form.columns().isEmpty())
                .extracting(EndpointCommand::words)
                .isSubsetOf(TABLES_IN_MESSAGES);
    }

    @Test
    void everyShownFieldIsInTheResponse() {
        assertThat(DECLARED)
                .allSatisfy(endpoint -> assertThat(fields(endpoint).keySet())
                        .containsAll(shownFields(endpoint).stream()
                                .map(field -> field.split(":", 2)[0])
                                .toList()));
    }

    @Test
    void aTerminalShowsEverySizeAndTimeForPeople() {
        List<String> raw = new ArrayList<>();
        for (Endpoint endpoint : DECLARED) {
            Map<String, ApiSchema> fields = fields(endpoint);
            for (String field : shownFields(endpoint)) {
                Map<String, Object> keywords =
                        fields.getOrDefault(field, ApiSchema.STRING).keywords();
                boolean isTime = "date-time".equals(keywords.get("format"));
                boolean isSize = String.valueOf(keywords.get("type")).contains("integer")
                        && field.matches(".*(bytes|size|capacity|used|free|reserved|available)");
                String sample = isTime ? "2026-03-01T12:00:00Z" : "1500";
                if ((isTime || isSize)
                        && ReadableValues.of(field, sample, Instant.EPOCH).equals(sample)) {
                    raw.add(form(endpoint).words() + ": " + field);
                }
            }
        }
        assertThat(raw).as("add :size, or use a name that ReadableValues knows").isEmpty();
    }

    private static List<String> shownFields(Endpoint endpoint) {
        List<String> named = Stream.concat(
                        form(endpoint).columns().stream().map(EndpointCommand.Column::field),
                        Pattern.compile("\\{([^}]+)}")
                                .matcher(form(endpoint).template())
                                .results()
                                .map(field -> field.group(1)))
                .toList();
        return named.isEmpty() ? List.copyOf(fields(endpoint).keySet()) : named;
    }

    /** The fields of a row of the response, by their keys joined with dots. */
    private static Map<String, ApiSchema> fields(Endpoint endpoint) {
        ApiSchema response = endpoint.response().schema();
        Map<String, ApiSchema> fields = new HashMap<>();
        collect("", response.keywords().get("items") instanceof ApiSchema row ? row : response, fields);
        return fields;
    }

    private static void collect(String prefix, ApiSchema schema, Map<String, ApiSchema> fields) {
        if (schema.keywords().get("oneOf") instanceof List<?> alternatives) {
            alternatives.forEach(alternative -> collect(prefix, (ApiSchema) alternative, fields));
        }
        if (schema.keywords().get("properties") instanceof Map<?, ?> properties) {
            properties.forEach((name, value) -> {
                fields.put(prefix + name, (ApiSchema) value);
                collect(prefix + name + ".", (ApiSchema) value, fields);
            });
        }
    }
}
