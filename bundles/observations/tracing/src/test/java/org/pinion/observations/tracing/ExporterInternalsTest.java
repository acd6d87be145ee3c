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
package org.pinion.observations.tracing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.opentelemetry.exporter.internal.FailedExportException.HttpExportException;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.junit.jupiter.api.Test;

/** Fails when an upgrade of OpenTelemetry changes the internal exception or the logger that this bundle names. */
class ExporterInternalsTest {
    @Test
    void aRefusedExportCarriesItsStatusAndIsLoggedByTheSilencedLogger() throws IOException {
        HttpServer collector = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        collector.createContext("/", exchange -> {
            exchange.sendResponseHeaders(403, -1);
            exchange.close();
        });
        collector.start();
        Logger logger = Logger.getLogger("io.opentelemetry.exporter.otlp.internal.HttpExporter");
        Level level = logger.getLevel();
        AtomicInteger logged = new AtomicInteger();
        logger.setLevel(Level.WARNING);
        logger.setFilter(line -> logged.incrementAndGet() < 0);
        try (OtlpHttpSpanExporter exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint("http://127.0.0.1:" + collector.getAddress().getPort() + "/v1/traces")
                .build()) {
            Throwable failure =
                    exporter.export(List.of()).join(30, TimeUnit.SECONDS).getFailureThrowable();

            assertThat(failure)
                    .isInstanceOfSatisfying(
                            HttpExportException.class,
                            refused -> assertThat(refused.getResponse().getStatusCode())
                                    .isEqualTo(403));
            assertThat(logged).hasPositiveValue();
        } finally {
            logger.setFilter(null);
            logger.setLevel(level);
            collector.stop(0);
        }
    }
}
