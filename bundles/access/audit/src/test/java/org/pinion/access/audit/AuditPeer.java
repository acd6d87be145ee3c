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
package org.pinion.access.audit;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.flow.Cursor;

/** The audit log of one peer, with a datastore in memory and a manual clock. */
final class AuditPeer {
    final ManualExecutors executors = new ManualExecutors();
    final TestServices services = new TestServices();
    boolean diskFull;
    AuditComponent log;

    AuditPeer() {
        Datastore memory = new TrackerFakes.Store();
        services.put(Datastore.class, new ForwardingDatastore(memory) {
            @Override
            public void write(WriteBatch batch, Durability durability) {
                if (diskFull) {
                    throw new ClusterException(ErrorCode.STORAGE, "disk full");
                }
                memory.write(batch, durability);
            }
        });
        log = new AuditComponent(services.context(), section("auto"), executors);
    }

    static Map<String, Object> section(String mode) {
        return Map.of("mode", mode, "max.size.mb", 1, "max.age", "48h");
    }

    void restart() {
        log.close();
        log = new AuditComponent(services.context(), section("auto"), executors);
    }

    /** Calls an endpoint, and adds its rows to a list as they come. */
    void call(String name, Map<String, String> parameters, List<Map<?, ?>> rows) throws Exception {
        EndpointCall call = (EndpointCall) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {EndpointCall.class}, (proxy, method, arguments) -> {
                    String value = parameters.getOrDefault((String) arguments[0], "");
                    return method.getName().equals("integer") ? (Object) Long.parseLong("0" + value) : value;
                });
        Object response = services.part(EndpointProvider.class).get().endpoints().stream()
                .filter(endpoint -> endpoint.name().equals(name))
                .findFirst()
                .flatMap(Endpoint::jsonHandler)
                .orElseThrow()
                .respond(call);
        try (Cursor<?> lines =
                response instanceof List<?> list ? Cursor.of(list) : (Cursor<?>) Objects.requireNonNull(response)) {
            for (Object line = lines.next(); line != null; line = lines.next()) {
                rows.add(Documents.toMap((Record) line));
            }
        }
    }
}
