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
package org.pinion.access.users;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.stream.Stream;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordListener;

/** The component of one peer, with its own copy of the records. */
final class UsersPeer {
    static final Caller SHELL = Caller.operator("", "shell");

    final ManualExecutors time = new ManualExecutors();
    final TestServices services = new TestServices();
    final MemoryClusterRecords records = new MemoryClusterRecords();
    private final List<RecordListener> listeners = new Parts(services.context()).all(RecordListener.class, () -> {});
    UsersComponent component;
    final Exchange.Request request = new Exchange.Request("POST", "/", Map.of(), Map.of(), Map.of(), "/", "shell");

    UsersPeer() {
        services.put(ClusterRecords.class, records);
        services.put(RecordCommits.class, records);
        component = start();
        records.listen(this::announce);
    }

    void announce(String table, String key) {
        listeners.forEach(listener -> listener.changed(table, key));
    }

    private UsersComponent start() {
        return new UsersComponent(services.context(), time);
    }

    void restart() {
        component.close();
        component = start();
    }

    void setInitialToken(String token) {
        services.put(Secrets.class, proxy(Secrets.class, (method, pid) -> switch (method) {
            case "value" -> Optional.of(token);
            case "hashCode" -> 0;
            default -> false;
        }));
        component.modified();
    }

    List<ClusterRecord> export() {
        return records.tables().stream()
                .flatMap(table -> drain(records.scan(table, "")).stream())
                .toList();
    }

    /** Overwrites this peer's records, as the later side of a partition or an import does. */
    void receive(List<ClusterRecord> others) {
        others.forEach(record -> records.put(record.table(), record.key(), record.value()));
    }

    Caller authenticate(String token) {
        return component.authenticate(token, request).orElseThrow();
    }

    void addUser(String name) {
        call(SHELL, "UserAdd", "name=" + name);
    }

    String createToken(String user, String role, String name, String... more) {
        List<String> parameters = new ArrayList<>(List.of("user=" + user, "role=" + role, "name=" + name));
        parameters.addAll(List.of(more));
        return String.valueOf(call(SHELL, "TokenCreate", parameters.toArray(String[]::new))
                .get(0)
                .get("token"));
    }

    /** One field of each row of a response. */
    List<String> column(String field, Caller caller, String endpoint, String... parameters) {
        return call(caller, endpoint, parameters).stream()
                .map(row -> String.valueOf(row.get(field)))
                .toList();
    }

    /** Calls an endpoint with parameters written as {@code name=value}, and returns the rows of its response. */
    List<Map<?, ?>> call(Caller caller, String name, String... parameters) {
        Endpoint endpoint = component.endpoints().stream()
                .filter(one -> one.name().equals(name))
                .findFirst()
                .orElseThrow();
        if (!caller.meets(endpoint.requirement())) {
            throw new ClusterException(ErrorCode.FORBIDDEN, "the route is closed to this role");
        }
        Map<String, String> values = new HashMap<>();
        Stream.of(parameters).map(pair -> pair.split("=", 2)).forEach(pair -> values.put(pair[0], pair[1]));
        Exchange exchange = proxy(Exchange.class, (method, argument) -> method.equals("caller") ? caller : request);
        EndpointCall call = proxy(EndpointCall.class, (method, parameter) -> switch (method) {
            case "text" ->
                values.getOrDefault(endpoint.parameter(parameter).orElseThrow().name(), "");
            case "flag" ->
                values.containsKey(endpoint.parameter(parameter).orElseThrow().name());
            default -> exchange;
        });
        try {
            Object result =
                    Objects.requireNonNull(endpoint.jsonHandler().orElseThrow().respond(call));
            List<?> rows = result instanceof Cursor<?> cursor ? drain(cursor) : List.of(result);
            return rows.stream()
                    .<Map<?, ?>>map(row -> Documents.toMap((Record) row))
                    .toList();
        } catch (Exception e) {
            throw ClusterException.of(e);
        }
    }

    private static <T> T proxy(Class<T> type, BiFunction<String, String, Object> answer) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) ->
                        answer.apply(method.getName(), arguments == null ? "" : String.valueOf(arguments[0]))));
    }

    private static <T> List<T> drain(Cursor<T> cursor) {
        List<T> all = new ArrayList<>();
        try (cursor) {
            for (T item = cursor.next(); item != null; item = cursor.next()) {
                all.add(item);
            }
        }
        return all;
    }
}
