package ${package};

import java.util.Map;
import org.pinion.config.TestSection;
import org.pinion.itests.testkit.contract.InformerContract;
import org.pinion.spi.informer.Informer;

class ${className}InformerTest extends InformerContract {
    @Override
    protected Informer started(Map<String, Object> section) {
        ${className}Informer informer = new ${className}Informer();
        informer.configured(TestSection.of("informer.${name}", section));
        return informer;
    }
}
