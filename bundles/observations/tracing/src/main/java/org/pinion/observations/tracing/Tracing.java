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

import io.opentelemetry.api.common.Attributes;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.common.export.ProxyOptions;
import io.opentelemetry.sdk.resources.Resource;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.Map;
import java.util.logging.Level;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.common.http.EnvironmentProxies;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.observations.OperationListener;
import org.pinion.spi.part.Parts;
import org.pinion.spi.tls.SystemTrust;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sends traces of what this peer does to a collector. While {@code enable_tracing} is off there are none. */
@Component(
        name = Tracing.PID,
        service = {},
        immediate = true,
        configurationPid = Tracing.PID,
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class Tracing {
    static final String PID = "org.pinion.observations.tracing";

    private static final Logger LOG = LoggerFactory.getLogger(PID);
    /** The exporter logs each failure, of which the outbox tells the first; held, because a logger nobody has forgets. */
    private static final java.util.logging.Logger EXPORTER =
            java.util.logging.Logger.getLogger("io.opentelemetry.exporter.otlp.internal.HttpExporter");

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final @Nullable Outbox outbox;
    private final Parts parts;

    /** Takes its section of service.json. */
    @Activate
    public Tracing(
            BundleContext context,
            Map<String, Object> properties,
            @Reference Executors executors,
            @Reference Secrets secrets) {
        this(context, properties, executors, secrets.peerId().toString(), System.getenv());
    }

    Tracing(
            BundleContext context,
            Map<String, Object> properties,
            Executors executors,
            String peer,
            Map<String, String> environment) {
        SectionValues section = SectionValues.of(properties);
        parts = new Parts(context);
        outbox = section.flag("enable_tracing") ? open(section, parts, executors, peer, environment) : null;
        if (outbox != null) {
            parts.provide(OperationListener.class, outbox);
            parts.provide(FigureSource.class, outbox);
        }
    }

    private static @Nullable Outbox open(
            SectionValues section, Parts parts, Executors executors, String peer, Map<String, String> environment) {
        Collector collector;
        try {
            collector = Collector.of(section, environment);
        } catch (IllegalArgumentException e) {
            LOG.error("nothing is traced: {}", e.getMessage());
            return null;
        }
        if (collector == null) {
            LOG.warn(
                    "nothing is traced: jaeger_agent_endpoint ({}) means an agent of Jaeger's, which no longer exist; set"
                            + " observations.tracing.otlp_endpoint to a collector that takes OTLP by HTTP, as Jaeger"
                            + " does, for example http://127.0.0.1:4318",
                    section.text("jaeger_agent_endpoint"));
            return null;
        }
        EXPORTER.setLevel(Level.OFF);
        OtlpHttpSpanExporterBuilder exporter = OtlpHttpSpanExporter.builder()
                .setEndpoint(collector.url())
                .setTimeout(TIMEOUT)
                .setCompression("gzip")
                .setProxy(ProxyOptions.create(new EnvironmentProxies(environment)))
                .setRetryPolicy(null);
        collector.headers().forEach(exporter::addHeader);
        if (collector.url().startsWith("https")) {
            try {
                exporter.setSslContext(SystemTrust.context(environment), new SystemTrust(environment));
            } catch (GeneralSecurityException e) {
                LOG.error("nothing is traced: the authorities that Java trusts cannot be read: {}", e.getMessage());
                return null;
            }
        }
        Resource resource = Resource.create(Attributes.builder()
                .put("service.name", section.text("service_name"))
                .put("service.instance.id", peer)
                .put("service.version", Versions.FULL)
                .build());
        double share = Math.min(1, Double.parseDouble(section.text("sampling_prob")));
        LOG.info("traces go to {}", collector);
        return new Outbox(exporter.build(), collector.toString(), share, resource, parts, executors);
    }

    @Deactivate
    void close() {
        parts.close();
        if (outbox != null) {
            outbox.close();
        }
    }
}
