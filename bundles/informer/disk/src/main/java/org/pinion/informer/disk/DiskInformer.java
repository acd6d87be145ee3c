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
package org.pinion.informer.disk;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Modified;
import org.osgi.service.component.annotations.Reference;
import org.pinion.spi.RepoStat;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.informer.Informer;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures the IPFS repository: free bytes ({@code freespace}) or used bytes ({@code reposize}). */
@Component(
        service = {Informer.class, ProblemSource.class, FigureSource.class},
        configurationPid = "org.pinion.informer.disk",
        configurationPolicy = ConfigurationPolicy.REQUIRE,
        properties = "OSGI-INF/defaults.properties")
public final class DiskInformer implements Informer, ProblemSource, FigureSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.informer.disk");

    /** Code of the problem that little is left. */
    private static final String LOW = "disk-low";
    /** A twentieth is little. */
    private static final int SHARE = 20;

    private final LastingProblem low;
    private final Parts parts;
    private final Part<IpfsRepo> repo;
    private volatile DiskSettings settings;
    private volatile List<Problem> problems = List.of();
    private volatile List<Figure> figures = List.of();

    /** Takes its section of service.json. */
    @Activate
    public DiskInformer(BundleContext context, @Reference Executors executors, Map<String, Object> properties) {
        low = new LastingProblem(LOW, Duration.ZERO, executors);
        settings = DiskSettings.of(properties);
        parts = new Parts(context);
        repo = parts.of(IpfsRepo.class);
    }

    /** Takes changed settings without a restart. */
    @Modified
    void modified(Map<String, Object> properties) {
        settings = DiskSettings.of(properties);
    }

    @Deactivate
    void close() {
        parts.close();
    }

    @Override
    public String name() {
        return "disk";
    }

    @Override
    public Duration ttl() {
        return settings.metricTtl();
    }

    @Override
    public CompletionStage<List<Reading>> measure() {
        DiskSettings.Type type = settings.metricType();
        IpfsRepo current = repo.now();
        if (current == null) {
            figures = List.of();
            return CompletableFuture.completedFuture(List.of(type.unknown()));
        }
        return current.stat().handle((stat, failure) -> {
            if (failure != null || stat == null) {
                LOG.debug("repository could not be measured", failure);
                figures = List.of();
                return List.of(type.unknown());
            }
            problems = low.look(shortage(stat));
            Reading reading = reading(type, stat);
            figures = List.of(Figure.gauge(
                    "ipfscluster_informer_disk",
                    "Bytes that the IPFS node may still hold, or minus those that it holds, as metric_type says",
                    reading.weight()));
            return List.of(reading);
        });
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    @Override
    public List<Figure> figures() {
        return figures;
    }

    /** How little is left, in words; null when it is enough, or nothing, which is another problem. Pure. */
    static @Nullable String shortage(RepoStat stat) {
        long max = stat.storageMaxBytes();
        long free = max - stat.repoBytes();
        // negative: a node without a limit has the largest unsigned number there is
        if (max <= 0 || free <= 0 || free >= max / SHARE) {
            return null;
        }
        return "of the " + max + " bytes that the IPFS node may hold, " + free
                + " are left; unpin content, empty the trash and run \"ipfs-cluster-ctl ipfs gc\", add storage, or add a peer";
    }

    /** The reading of a repository: pure. */
    static Reading reading(DiskSettings.Type type, RepoStat stat) {
        return switch (type) {
            case FREESPACE -> {
                // unsigned: a node without a limit has the largest number there is
                boolean room = Long.compareUnsigned(stat.repoBytes(), stat.storageMaxBytes()) < 0;
                long free = room ? stat.storageMaxBytes() - stat.repoBytes() : 0;
                yield new Reading(type.text(), Long.toUnsignedString(free), free, false, room);
            }
            case REPOSIZE -> new Reading(type.text(), Long.toString(stat.repoBytes()), -stat.repoBytes(), false, true);
        };
    }
}
