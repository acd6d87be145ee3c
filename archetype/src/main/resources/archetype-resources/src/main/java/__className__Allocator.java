package ${package};

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Modified;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Metric;
import org.pinion.spi.allocator.AllocationRequest;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.SectionValues;

/** Peers with the most of one metric first. Runs while service.json has a section allocator.${name}. */
@Component(
        name = "org.pinion.allocator.${name}",
        service = Allocator.class,
        configurationPolicy = ConfigurationPolicy.REQUIRE)
public final class ${className}Allocator implements Allocator {
    private volatile String metric;

    /** Receives the section at the start and after each change, validated and with the defaults of OSGI-INF/settings.json. */
    @Activate
    @Modified
    public void configured(Map<String, Object> section) {
        metric = SectionValues.of(section).text("metric");
    }

    @Override
    public List<String> metrics() {
        return List.of(metric);
    }

    @Override
    public List<PeerId> allocate(AllocationRequest request) {
        List<PeerId> order = new ArrayList<>(sorted(request.preferred()));
        order.addAll(sorted(request.candidates()));
        return order;
    }

    private static List<PeerId> sorted(Map<PeerId, Map<String, Metric>> peers) {
        Comparator<PeerId> byWeight = Comparator.comparingLong(
                peer -> peers.get(peer).values().stream().mapToLong(Metric::weight).sum());
        return peers.keySet().stream()
                .sorted(byWeight.reversed().thenComparing(Comparator.naturalOrder()))
                .toList();
    }
}
