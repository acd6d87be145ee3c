package ${package};

import java.util.Map;
import org.pinion.config.TestSection;
import org.pinion.itests.testkit.contract.AllocatorContract;
import org.pinion.spi.allocator.Allocator;

class ${className}AllocatorTest extends AllocatorContract {
    @Override
    protected Allocator started(Map<String, Object> section) {
        ${className}Allocator allocator = new ${className}Allocator();
        allocator.configured(TestSection.of("allocator.${name}", section));
        return allocator;
    }
}
