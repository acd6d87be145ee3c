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
package org.pinion.itests.acceptance;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** Three peers that have only what the commands of docs/start/three-machines.md set, on free loopback ports. */
final class TutorialCluster implements AutoCloseable {
    private static final int MEMBERS = 3;

    private final Path folder;
    private final List<TestPeer> members = new ArrayList<>();
    private final List<TestPeer> machines = new ArrayList<>();
    private Path distribution;

    TutorialCluster(Path folder, Path distribution) {
        this.folder = folder;
        this.distribution = distribution;
    }

    /** Starts the first peer, lets the caller use it while it is alone, and invites the others. */
    void form(Consumer<TestPeer> whileAlone) {
        TestPeer first = newMachine();
        first.service("init", "--private").expectSuccess();
        members.add(first.keepShippedSettings().start());
        whileAlone.accept(first);
        complete();
    }

    /** Stops all peers, and starts them from the distribution under test. */
    void upgrade() {
        distribution = Program.distribution();
        members.forEach(TestPeer::stop);
        members.forEach(peer -> peer.of(distribution));
        complete();
    }

    /** Starts the members that are stopped, and invites new ones until there are three. */
    void complete() {
        members.stream().filter(peer -> !peer.isRunning()).forEach(TestPeer::startWithoutWaiting);
        members.forEach(TestPeer::awaitReady);
        while (members.size() < MEMBERS) {
            String invitation = a().ctl("peers", "invite").expectSuccess().strip();
            TestPeer invited = newMachine();
            invited.service("init", "--join", invitation).expectSuccess();
            members.add(invited.keepShippedSettings().startWithoutWaiting());
        }
        members.forEach(TestPeer::awaitReady);
        members.forEach(TestCluster.viewOf(members)::awaitAllPeersSeenBy);
    }

    /** A peer without files, which is no member and ends with the cluster. */
    TestPeer newMachine() {
        String name = Character.toString('A' + machines.size());
        TestPeer peer = new TestPeer(name, folder.resolve(name)).of(distribution);
        machines.add(peer);
        return peer;
    }

    /** Ends a peer that the test has removed from the cluster, so that {@link #complete} replaces it. */
    void forget(TestPeer removed) {
        removed.close();
        members.remove(removed);
    }

    /** An upgraded cluster keeps the consensus that its release chose. */
    boolean isRaft() {
        return a().configuration().path("consensus").has("raft");
    }

    TestPeer a() {
        return members.get(0);
    }

    TestPeer b() {
        return members.get(1);
    }

    TestPeer c() {
        return members.get(2);
    }

    List<TestPeer> members() {
        return List.copyOf(members);
    }

    @Override
    public void close() {
        machines.forEach(TestPeer::close);
    }
}
