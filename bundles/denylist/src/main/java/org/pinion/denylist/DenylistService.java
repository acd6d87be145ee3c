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
package org.pinion.denylist;

import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guard;
import org.pinion.toolkit.internal.GuardFiles;

/** The {@link Denylist} of this peer, with its guard, its endpoints and its problem. */
@Component(
        name = "org.pinion.denylist",
        service = {Denylist.class, EndpointProvider.class, ProblemSource.class},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class DenylistService implements Denylist, EndpointProvider, ProblemSource, AutoCloseable {
    private final Parts parts;
    private final LiveRules rules;
    private final DenylistEndpoints endpoints;

    /** Reads the files and the last known rules of the cluster. */
    @Activate
    public DenylistService(BundleContext context, @Reference PeerFolder folder, @Reference Executors executors) {
        parts = new Parts(context);
        ClusterRules cluster = new ClusterRules(parts, executors, folder.own().resolve(GuardFiles.CLUSTER_RULES));
        DenylistFiles files = new DenylistFiles(
                DenylistFiles.usualFolders(folder.root()),
                new DenylistCopies(folder.own().resolve("denylist-copies")));
        rules = new LiveRules(files, cluster, parts, executors);
        endpoints = new DenylistEndpoints(rules, cluster, parts.of(ContentResolver.class), executors.clock());
        parts.provide(Guard.class, rules);
    }

    /** Stops following changes. A caller that still has this service gets the last rules. */
    @Deactivate
    @Override
    public void close() {
        parts.close();
    }

    @Override
    public boolean isEmpty() {
        return rules.denylist().isEmpty();
    }

    @Override
    public boolean blocks(Cid cid) {
        return rules.denylist().blocks(cid);
    }

    @Override
    public boolean blocks(IpfsPath path) {
        return rules.denylist().blocks(path);
    }

    @Override
    public List<Endpoint> endpoints() {
        return endpoints.all();
    }

    @Override
    public List<Problem> problems() {
        List<RuleList> faulty = rules.peek().lists().stream()
                .filter(list -> list.faultCount() > 0)
                .toList();
        if (faulty.isEmpty()) {
            return List.of();
        }
        int more = faulty.stream().mapToInt(RuleList::faultCount).sum() - 1;
        String text =
                faulty.get(0).faults().get(0) + (more == 0 ? "" : "; \"denylist status\" shows " + more + " more");
        return List.of(new Problem("denylist-invalid", text, rules.faultySince()));
    }
}
