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
package org.pinion.exec;

import com.sun.management.OperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.time.InstantSource;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.common.PeerSize;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.exec.internal.Workload;
import org.pinion.spi.exec.internal.Workloads;
import org.pinion.spi.observations.Figure;
import org.pinion.spi.observations.FigureSource;

/** Executors on the JDK's threads and clocks. */
@Component(service = {Executors.class, Workloads.class, FigureSource.class})
public final class ExecutorsComponent implements Executors, Workloads, FigureSource, AutoCloseable {
    private static final long KEEP_ALIVE_SECONDS = 20;

    private final Pools pools = new Pools();
    private final ScheduledThreadPoolExecutor timers;
    private final FairMemoryBudget memory;

    /** For OSGi and {@link java.util.ServiceLoader}. The thread of all timers is made with the first one. */
    @Activate
    public ExecutorsComponent() {
        timers = new ScheduledThreadPoolExecutor(1, new NamedThreads("timers"));
        timers.setRemoveOnCancelPolicy(true);
        timers.setKeepAliveTime(KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
        timers.allowCoreThreadTimeOut(true);
        memory = new FairMemoryBudget((long) PeerSize.TRANSFER_MIB.value() << 20, timers);
    }

    @Override
    public Lane lane(String name, int maxQueued) {
        if (maxQueued < 1) {
            throw new IllegalArgumentException("lane " + name + ": maxQueued must be at least 1: " + maxQueued);
        }
        return new SerialLane(name, maxQueued, timers, pools);
    }

    @Override
    public Workers workers(String name, int maxThreads, int maxQueued) {
        if (maxThreads < 1 || maxQueued < 0) {
            throw new IllegalArgumentException("workers " + name + ": maxThreads must be at least 1 and maxQueued 0: "
                    + maxThreads + ", " + maxQueued);
        }
        return new WorkerPool(name, maxThreads, maxQueued, pools);
    }

    @Override
    public MemoryBudget memory() {
        return memory;
    }

    @Override
    public List<Figure> figures() {
        return memory.figures();
    }

    @Override
    public InstantSource clock() {
        return InstantSource.system();
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    @Override
    public double processorLoad() {
        try {
            return ManagementFactory.getOperatingSystemMXBean() instanceof OperatingSystemMXBean system
                    ? system.getCpuLoad()
                    : -1;
        } catch (LinkageError | InternalError | RuntimeException unknown) {
            return -1; // a runtime without jdk.management, or control groups that it cannot read
        }
    }

    @Override
    public List<Workload> workloads() {
        return pools.workloads();
    }

    /** Ends the timers; lanes and pools are closed by those who made them. */
    @Override
    @Deactivate
    public void close() {
        timers.shutdownNow();
    }
}
