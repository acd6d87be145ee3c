#set($section = $type.replace("pintracker", "pin_tracker").replace("ipfsconnector", "ipfs_connector"))
#set($keys = {"informer": "metric_ttl", "allocator": "metric", "api": "idle_timeout", "ipfsconnector": "node"})
package ${package};

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.pinion.config.TestSection;

/** Checks OSGI-INF/settings.json with the code that a peer uses. */
class ${className}SettingsTest {
    private static final String SECTION = "${section}.${name}";

    @Test
    void theSchemaIsValidAndAcceptsAnEmptySection() {
        assertThat(TestSection.faults(SECTION, "{}")).isEmpty();
    }
#if($keys.containsKey($type))

    @Test
    void aWrongValueIsRefused() {
        assertThat(TestSection.faults(SECTION, "{\"${keys.get($type)}\": 7}"))
                .singleElement()
                .asString()
                .contains(SECTION + ".${keys.get($type)} = 7: must be");
    }
#end

    @Test
    void theTableForTheManualIsWrittenToTarget() throws IOException {
        Path table = Files.writeString(Path.of("target", "settings.md"), TestSection.table(SECTION));

        assertThat(table).content().contains("| key | default |");
    }
}
