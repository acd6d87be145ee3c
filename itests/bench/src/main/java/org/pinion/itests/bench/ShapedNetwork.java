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
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.Program;

/**
 * Machines in network namespaces of their own, each with a slow link to a router, and an unshaped one for its clients. The router
 * is the namespace of this process, which therefore must be a private one.
 */
final class ShapedNetwork implements AutoCloseable {
    static final int MEGABITS = 100;
    private static final int DELAY_MILLIS = 20;
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final String RATE = "tbf rate " + MEGABITS + "mbit burst 64kb latency 50ms";

    private final Path folder;
    private final List<ForeignProcess> processes = new ArrayList<>();
    private final List<Machine> machines = new ArrayList<>();

    ShapedNetwork(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
    }

    /** Makes the machines and their links, and returns a sentence that says how the links are shaped. */
    String build(int count) throws IOException {
        require("ip link set lo up; echo 1 > /proc/sys/net/ipv4/ip_forward");
        for (int i = 0; i < count; i++) {
            addMachine(i);
        }
        String rate = attempt("$there tc qdisc add dev uplink root " + RATE
                        + "; tc qdisc add dev link$i root handle 1: " + RATE)
                ? MEGABITS + " Mbit/s in each direction by tc tbf"
                : "NO rate limit, because tc tbf is not available";
        return "Links: " + rate + "; " + delay() + ".";
    }

    List<Machine> machines() {
        return List.copyOf(machines);
    }

    private void addMachine(int index) throws IOException {
        ForeignProcess holder = start("namespace" + index, "unshare", "-n", "sh", "-c", "echo ready; exec cat");
        Machine machine =
                new Machine("nsenter -n -t " + holder.pid(), "10.40." + index + ".2", "10.41." + index + ".2");
        machines.add(machine);
        require(variables(index) + "pid=" + holder.pid() + "\n" + """
                ip link add name link$i type veth peer name uplink netns $pid
                ip link add name clients$i type veth peer name clients netns $pid
                ip address add 10.40.$i.1/24 dev link$i; ip link set link$i up
                ip address add 10.41.$i.1/24 dev clients$i; ip link set clients$i up
                $there ip address add 10.40.$i.2/24 dev uplink; $there ip link set uplink up
                $there ip address add 10.41.$i.2/24 dev clients; $there ip link set clients up
                $there ip link set lo up
                $there ip route add 10.40.0.0/16 via 10.40.$i.1
                """);
    }

    private String delay() throws IOException {
        String delay = DELAY_MILLIS + " ms of delay in each direction by ";
        if (attempt("tc qdisc add dev link$i parent 1:1 netem limit 1000 delay " + DELAY_MILLIS + "ms")) {
            return delay + "tc netem";
        }
        if (run("python3 -c ''; ip tuntap add dev delay mode tun").exitCode() != 0) {
            return "NO delay, because neither tc netem nor a TUN device with python3 is available";
        }
        try (InputStream source = Objects.requireNonNull(getClass().getResourceAsStream("delay_line.py"))) {
            String program = new String(source.readAllBytes(), StandardCharsets.UTF_8);
            start("delay", "python3", "-c", program, "delay", Integer.toString(DELAY_MILLIS));
        }
        // Large packets keep the delay line's share of the CPUs small.
        require("""
                ip link set delay mtu 9000 txqueuelen 10000 up
                for device in all delay; do echo 0 > /proc/sys/net/ipv4/conf/$device/rp_filter; done
                ip route add default dev delay table 40
                """);
        for (int i = 0; i < machines.size(); i++) {
            require(
                    variables(i)
                            + "ip link set link$i mtu 9000; $there ip link set uplink mtu 9000; ip rule add iif link$i table 40");
        }
        return delay + "a process behind a TUN device (this kernel has no netem), with an MTU of 9000";
    }

    /** The bytes that the first machine has sent to the others so far, with all headers. */
    double bytesSentByFirst() throws IOException {
        for (String line : Files.readAllLines(Path.of("/proc/self/net/dev"))) {
            String[] fields = line.strip().split("[:\\s]+", -1);
            if (fields[0].equals("link0")) {
                return Double.parseDouble(fields[1]);
            }
        }
        throw new IOException("there is no device link0");
    }

    private ForeignProcess start(String name, String... command) throws IOException {
        ForeignProcess process =
                ForeignProcess.start(Files.createDirectories(folder.resolve(name)), Map.of(), List.of(command));
        processes.add(process);
        process.awaitLine("ready", LIMIT);
        return process;
    }

    /** Runs a script for each machine, and tells whether it succeeded for all. */
    private boolean attempt(String script) {
        for (int i = 0; i < machines.size(); i++) {
            if (run(variables(i) + script).exitCode() != 0) {
                return false;
            }
        }
        return true;
    }

    private String variables(int index) {
        return "i=" + index + "; there='" + machines.get(index).launcher() + "'\n";
    }

    private void require(String script) {
        run(script).expectSuccess();
    }

    private Program.Result run(String script) {
        return Program.script(LIMIT, Map.of(), folder, "PATH=$PATH:/usr/sbin:/sbin\n" + script);
    }

    @Override
    public void close() {
        processes.forEach(ForeignProcess::close);
    }
}
