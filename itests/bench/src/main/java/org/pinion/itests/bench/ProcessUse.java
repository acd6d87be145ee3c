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
package org.pinion.itests.bench;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.pinion.itests.testkit.ForeignProcess;

/** Memory and processor time of a process; the memory as Linux counts it. */
final class ProcessUse {
    private static final double KILOBYTES_PER_MEGABYTE = 1024;
    private static final double TICKS_PER_SECOND = 100;
    private static final long IDLE_MILLIS = 200;

    private ProcessUse() {}

    /** Seconds of all processors together, for the system's work too, since the process began. */
    static double cpuSeconds(long pid) {
        return ProcessHandle.of(pid)
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow(() -> new IllegalStateException("no processor time of process " + pid))
                        .toNanos()
                / 1e9;
    }

    /** The CPU seconds of this process and of the commands that it has run to their end. */
    static double clientCpuSeconds() throws IOException {
        String stat = Files.readString(Path.of("/proc/self/stat"));
        // utime, stime, cutime and cstime are the 12th to 15th field after the command's name
        return Stream.of(stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1))
                        .skip(11)
                        .limit(4)
                        .mapToLong(Long::parseLong)
                        .sum()
                / TICKS_PER_SECOND;
    }

    /** Waits until the programs that this process has started use less than a quarter of a core, or the time is over. */
    static void awaitIdleChildren(Duration atMost) throws InterruptedException {
        List<ProcessHandle> children = ProcessHandle.current().children().toList();
        for (long waited = 0; waited < atMost.toMillis(); waited += IDLE_MILLIS) {
            long before = cpuMillis(children);
            Thread.sleep(IDLE_MILLIS);
            if (cpuMillis(children) - before < IDLE_MILLIS / 4) {
                return;
            }
        }
    }

    private static long cpuMillis(List<ProcessHandle> processes) {
        return processes.stream()
                .flatMap(process -> process.info().totalCpuDuration().stream())
                .mapToLong(Duration::toMillis)
                .sum();
    }

    /** A field of {@code /proc/<pid>/status} in MB. */
    static double megabytes(long pid, String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid + "/status")).stream()
                .filter(line -> line.startsWith(field + ":"))
                .map(line -> line.replaceAll("[^0-9]", ""))
                .mapToDouble(kilobytes -> Long.parseLong(kilobytes) / KILOBYTES_PER_MEGABYTE)
                .findFirst()
                .orElseThrow(() -> new IOException("no " + field + " for process " + pid));
    }

    /** A counter of {@code /proc/<pid>/io}. */
    static long ioBytes(long pid, String field) throws IOException {
        return Files.readAllLines(Path.of("/proc/" + pid + "/io")).stream()
                .filter(line -> line.startsWith(field + ":"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                .sum();
    }

    /** The number of entries in a folder of {@code /proc/<pid>}: {@code task} for threads, {@code fd} for open files. */
    static int entries(long pid, String folder) throws IOException {
        try (Stream<Path> entries = Files.list(Path.of("/proc/" + pid, folder))) {
            return (int) entries.count();
        }
    }

    /** The live objects of a Java process, after a full garbage collection; {@code folder} is for the output of jcmd. */
    static double liveHeapMegabytes(long pid, Path folder) {
        String jcmd = Path.of(System.getProperty("java.home"), "bin", "jcmd").toString();
        String histogram = ForeignProcess.run(folder, Map.of(), List.of(jcmd, "" + pid, "GC.class_histogram"))
                .strip();
        return Long.parseLong(histogram.substring(histogram.lastIndexOf(' ') + 1)) / 1e6;
    }
}
