package ${package};

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.informer.Informer;

/** How many processors this peer has. Runs while service.json has a section informer.${name}. */
@Component(
        name = "org.pinion.informer.${name}",
        service = Informer.class,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ${className}Informer implements Informer {
    private volatile Duration ttl;

    /** Receives the section at the start and after each change, validated and with the defaults of OSGI-INF/settings.json. */
    @Activate
    @Modified
    public void configured(Map<String, Object> section) {
        ttl = SectionValues.of(section).duration("metric_ttl");
    }

    @Override
    public String name() {
        return "${name}";
    }

    @Override
    public Duration ttl() {
        return ttl;
    }

    @Override
    public CompletionStage<List<Reading>> measure() {
        int processors = Runtime.getRuntime().availableProcessors();
        return CompletableFuture.completedFuture(List.of(Reading.ofNumber("${name}", processors)));
    }
}
