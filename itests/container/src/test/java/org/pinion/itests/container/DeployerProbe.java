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
package org.pinion.itests.container;

import static org.junit.Assert.assertEquals;
import static org.junit.Assert.assertTrue;

import java.nio.file.Path;
import java.time.Duration;
import javax.inject.Inject;
import org.junit.Test;
import org.osgi.framework.BundleContext;
import org.pinion.toolkit.internal.Deployments;
import org.pinion.toolkit.internal.Deployments.Deployment;

/** Deploys the files that {@link PaxExamTest} has built, inside Karaf. */
public class DeployerProbe {
    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Inject
    private Deployments deployments;

    @Inject
    private BundleContext context;

    @Test
    public void jar() throws Exception {
        deployAndRemove("plain", ".jar", 1);
    }

    @Test
    public void karWithAWrappedLibrary() throws Exception {
        deployAndRemove("archived", ".kar", 2);
    }

    @Test
    public void featuresXml() throws Exception {
        deployAndRemove("listed", ".xml", 1);
    }

    private void deployAndRemove(String name, String suffix, int bundles) throws Exception {
        Path source = Path.of(context.getProperty("pinion.dir")).resolveSibling(name + suffix);

        Deployment deployment = deployments.deploy(name + suffix, source, LIMIT);

        assertEquals(deployment.reason(), Deployments.State.ACTIVE, deployment.state());
        assertEquals(bundles, deployment.bundleIds().size());
        assertEquals(
                1, context.getAllServiceReferences(null, "(component.name=org.pinion.informer." + name + ")").length);
        deployments.undeploy(name + suffix, LIMIT);
        assertTrue(deployment.bundleIds().stream().allMatch(id -> context.getBundle(id) == null));
    }
}
